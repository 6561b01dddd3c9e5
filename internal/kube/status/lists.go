package status

import (
	"fmt"
	"strings"
)

// listed is how many items a message shows. A longer list would push the remedy that follows it beyond MessageMost.
const listed = 5

// Names lists the first names, and how many more there are.
func Names(names []string) string { return first(names, ", ", " and") }

// Clauses is Names for items that contain commas.
func Clauses(clauses []string) string { return first(clauses, "; ", "; and") }

func first(items []string, separator, and string) string {
	if len(items) <= listed {
		return strings.Join(items, separator)
	}
	return fmt.Sprintf("%s%s %d more", strings.Join(items[:listed], separator), and, len(items)-listed)
}
