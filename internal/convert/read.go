package convert

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

const looksSecret = "it may contain a password, so it is not printed: copy it by hand, or move the password to a Secret"

// hazard is why a field cannot be copied to the manifests as it is; "" if it can.
func (c *conversion) hazard(n *node) string {
	switch {
	case n.has(c.templated):
		return noHelm
	case n.has(func(each *node) bool {
		return !each.noted && each.key != "image" && c.passwords.secret(each.key, c.freeText(each))
	}):
		return looksSecret
	}
	return ""
}

// freeText is the text of a node, unless it is the name of something: a short password is often the name of a user or a volume too.
func (c *conversion) freeText(n *node) string {
	if slices.Contains([]string{"name", "key", "secretName", "values", labelName, labelInstance, labelComponent}, n.key) &&
		!secretForm.MatchString(n.text()) {
		return ""
	}
	return n.text()
}

func (c *conversion) templated(n *node) bool { return c.helm && strings.Contains(n.text(), "{{") }

// name carries a scalar that names something, such as a Secret or a class.
func (c *conversion) name(n *node, to string) string {
	switch {
	case !n.set():
	case n.text() == "":
		c.note(Blocker, n, "it must be a string")
	case c.templated(n):
		c.note(NotCarried, n, noHelm)
	default:
		c.carry(to, n)
		return n.text()
	}
	return ""
}

func (c *conversion) integer(n *node, to string) *int32 {
	if !n.set() {
		return nil
	}
	value, err := strconv.ParseInt(n.text(), 10, 32)
	if err != nil {
		c.note(Blocker, n, "it must be a whole number")
		return nil
	}
	c.carry(to, n)
	return new(int32(value))
}

// quantityForm excludes large exponents, with which arithmetic on a quantity does not end.
var quantityForm = regexp.MustCompile(`^[0-9.]{1,20}([a-zA-Z]{0,2}|[eE]\+?[01]?[0-9])$`)

func (c *conversion) quantity(n *node, to string) *resource.Quantity {
	if !n.set() {
		return nil
	}
	value, err := resource.ParseQuantity(quantityForm.FindString(n.text()))
	if err != nil {
		c.note(Blocker, n, "it must be a quantity, such as 500m or 2Gi")
		return nil
	}
	c.carry(to, n)
	return &value
}

// stringMap carries labels or annotations. rejected returns the reason to leave a key out.
func (c *conversion) stringMap(into *map[string]string, n *node, to string, rejected func(key string) string) {
	for _, entry := range n.entries() {
		why := rejected(entry.key)
		if why == "" {
			why = c.hazard(&node{key: entry.key, value: entry.value}) // even if it has a note for another place
		}
		switch {
		case entry.key == allowedNamespacesKey && entry.noted: // it is in spec.access
		case entry.key == scrapeAnnotation:
			entry.noted, c.scrapes = true, append(c.scrapes, scrape{carriedField{entry, to}, into})
		case why != "":
			c.note(NotCarried, entry, "%s", why)
		case len(entry.children()) > 0:
			c.note(Blocker, entry, "it must be a string")
		default:
			if *into == nil {
				*into = map[string]string{}
			}
			(*into)[entry.key] = entry.text()
			c.note(Carried, entry, "%s", to)
		}
	}
}

func noKey(string) string { return "" }

// decode carries a field into a type of the same shape. Parts that the type does not have are left for leftovers.
func decode[T any](c *conversion, n *node, to string) (out T, ok bool) {
	if !n.set() {
		return out, false
	}
	if why := c.hazard(n); why != "" {
		c.note(NotCarried, n, "%s", why)
		return out, false
	}
	var kept any
	if recode(n.plain(), &out) != nil || recode(out, &kept) != nil {
		c.note(Blocker, n, "it has a value of the wrong type for %s", to)
		return out, false
	}
	c.carryKept(n, kept, to)
	return out, true
}

func decodeList[T any](c *conversion, n *node, to string) (out []T) {
	if n.set() && n.items == nil {
		c.note(NotCarried, n, "it is not a list: write it as one, without Helm templates, and convert again")
	}
	for _, item := range n.list() {
		if value, ok := decode[T](c, item, to); ok {
			out = append(out, value)
		}
	}
	return out
}

func recode(from, into any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// carryKept accounts for the parts of a field that survived decoding and encoding.
func (c *conversion) carryKept(n *node, kept any, to string) {
	if n.noted {
		return
	}
	if len(n.children()) == 0 {
		c.note(Carried, n, "%s", to)
	}
	fields, _ := kept.(map[string]any)
	for _, field := range n.entries() {
		if value, found := fields[field.key]; found || (field.key == "readOnly" && field.text() == "false") {
			c.carryKept(field, value, to)
		}
	}
	items, _ := kept.([]any)
	for i, item := range n.items[:min(len(items), len(n.items))] {
		c.carryKept(item, items[i], to)
	}
}
