package definitions

import (
	"cmp"
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Difference between what is wanted and what a broker has. What a broker has besides is none.
type Difference struct {
	// Put is missing, or differs in what a broker changes when it is put again.
	Put Document
	// Why says so of each object of Put, in the order of Put.Objects.
	Why []Finding
	// Fixed are objects that exist and differ in what a broker never changes. They stay as they are.
	Fixed []Finding
}

// Compare says what has to be put so that a broker with have has all of want.
func Compare(want, have Document) Difference {
	out := Difference{Put: Document{Version: want.Version, unknown: want.unknown}}
	for _, s := range sections {
		s.compare(want, have, &out)
	}
	return out
}

// Later takes what is of some kinds out of what is to be put, and answers it.
func (d Difference) Later(kinds ...Kind) (now Difference, later []Finding) {
	isLater := func(o Object) bool { return slices.Contains(kinds, o.Kind) }
	now = d
	now.Why = nil
	for _, finding := range d.Why {
		if isLater(finding.Object) {
			later = append(later, finding)
			continue
		}
		now.Why = append(now.Why, finding)
	}
	now.Put, _ = d.Put.Without(func(o Object) string {
		if isLater(o) {
			return "later"
		}
		return ""
	})
	return now, later
}

// Missing is what a broker does not have at all, of what is to be put.
func (d Difference) Missing() Document {
	missing := map[Object]bool{}
	for _, finding := range d.Why {
		missing[finding.Object] = finding.Missing()
	}
	out, _ := d.Put.Without(func(o Object) string {
		if missing[o] {
			return ""
		}
		return "it is there"
	})
	return out
}

// Fingerprint tells differences apart without saying anything of values.
func (d Difference) Fingerprint() string {
	sum := sha256.New()
	for _, finding := range d.Why {
		fmt.Fprintf(sum, "%s\x00", finding)
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}

func (s section[T]) compare(want, have Document, into *Difference) {
	there := make(map[Object]T, s.count(have))
	for _, item := range *s.of(&have) {
		there[s.object(item)] = item
	}
	put, done := s.of(&into.Put), map[Object]bool{}
	for _, item := range *s.of(&want) {
		object := s.object(item)
		if done[object] {
			continue // said twice
		}
		done[object] = true
		is, exists := there[object]
		what, code := "is missing", Absent
		if exists {
			what, code = s.differs(item, is), ""
		}
		switch {
		case what == "":
		case exists && s.fixed:
			into.Fixed = append(into.Fixed, Finding{object, what, code})
		default:
			*put = append(*put, item)
			into.Why = append(into.Why, Finding{object, what, code})
		}
	}
}

func userDiffers(want, have User) string {
	var in []string
	if want.Password != "" && !IsHashOf(want.Password, have.Hash) || want.Password == "" && want.Hash != have.Hash {
		in = append(in, "password")
	}
	if !sameWords(want.Tags, have.Tags) {
		in = append(in, "tags")
	}
	if len(want.Limits) > 0 && !broker.EqualDefinitions(want.Limits, have.Limits) {
		in = append(in, "limits")
	}
	return differsIn(in)
}

func differsIn(in []string) string {
	if len(in) == 0 {
		return ""
	}
	return "differs in " + strings.Join(in, ", ")
}

// saltLength of a password hash: it stands before the sum.
const saltLength = 4

// IsHashOf reports whether a user's hash is that of this password, by any of RabbitMQ's algorithms.
func IsHashOf(password, encoded string) bool {
	hash, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(hash) <= saltLength {
		return false
	}
	salted := append(slices.Clone(hash[:saltLength]), password...)
	if len(hash) == saltLength+md5.Size {
		return md5.Sum(salted) == [md5.Size]byte(hash[saltLength:])
	}
	short, long := sha256.Sum256(salted), sha512.Sum512(salted)
	return slices.Equal(hash[saltLength:], short[:]) || slices.Equal(hash[saltLength:], long[:])
}

func sameWords(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

func vhostDiffers(want, have VHost) string {
	if want.DefaultQueueType != "" && have.DefaultQueueType != "" && want.DefaultQueueType != have.DefaultQueueType {
		return fmt.Sprintf("has the default queue type %s, not %s", have.DefaultQueueType, want.DefaultQueueType)
	}
	if want.Protected && !have.Protected {
		return "is not protected from deletion"
	}
	return ""
}

func permissionDiffers(want, have Permission) string {
	want.Write = WithoutInletGrants(want.Write)
	have.Write = WithoutInletGrants(have.Write)
	if want != have {
		return "are others"
	}
	return ""
}

func topicPermissionDiffers(want, have TopicPermission) string {
	if want != have {
		return "are others"
	}
	return ""
}

func globalParameterDiffers(want, have GlobalParameter) string {
	if !broker.EqualValues(want.Value, have.Value) {
		return "has another value"
	}
	return ""
}

func parameterDiffers(want, have Parameter) string {
	if !broker.EqualValues(want.Value, have.Value) {
		return "has another value"
	}
	return ""
}

func policyDiffers(want, have broker.Policy) string {
	var in []string
	if want.Pattern != have.Pattern {
		in = append(in, "pattern")
	}
	if cmp.Or(want.ApplyTo, broker.ApplyToAll) != cmp.Or(have.ApplyTo, broker.ApplyToAll) {
		in = append(in, "apply-to")
	}
	if want.Priority != have.Priority {
		in = append(in, "priority")
	}
	if !broker.EqualDefinitions(want.Definition, have.Definition) {
		in = append(in, "definition")
	}
	return differsIn(in)
}

func exchangeDiffers(want, have broker.Exchange) string {
	return firstOf(
		unlike("type", want.Type, have.Type),
		unlike("durable", want.Durable, have.Durable),
		unlike("auto-delete", want.AutoDelete, have.AutoDelete),
		unlike("internal", want.Internal, have.Internal),
		argumentsDiffer(want.Arguments, have.Arguments))
}

// queueDiffers does not ask for a type that the document does not say: the vhost has one for such queues.
func queueDiffers(want, have broker.Queue) string {
	kind := ""
	if want.Type != "" {
		kind = unlike("type", want.Type, have.Type)
	}
	return firstOf(kind,
		unlike("durable", want.Durable, have.Durable),
		unlike("auto-delete", want.AutoDelete, have.AutoDelete),
		argumentsDiffer(want.Arguments, have.Arguments))
}

func firstOf(texts ...string) string { return cmp.Or(texts...) }

func unlike[T comparable](what string, want, have T) string {
	if want == have {
		return ""
	}
	return fmt.Sprintf("exists with %s %v instead of %v", what, have, want)
}

// argumentsDiffer leaves the type of queues out, which is compared by itself: 4.x adds it to what it lists.
func argumentsDiffer(want, have map[string]any) string {
	var in []string
	for _, arguments := range []map[string]any{want, have} {
		for key := range arguments {
			// The mark of a QueuePolicy has no effect in the broker, and the copies that a split makes lack it.
			compared := key != argumentType && key != ownership.MadeFor
			if compared && !slices.Contains(in, key) && !broker.EqualValues(want[key], have[key]) {
				in = append(in, key)
			}
		}
	}
	if len(in) == 0 {
		return ""
	}
	slices.Sort(in)
	return "exists with other arguments: " + strings.Join(in, ", ")
}
