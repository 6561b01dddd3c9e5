package targets

import "reflect"

// merge is a three-way merge of a template's edit into a spec. An absent value is nil.
type merge struct {
	manifests manifests
	// earlier are the conflicts of the last merge, and conflicts those of this one.
	earlier, conflicts fields
	// changed are the paths that get the template's value, and kept those that differ from it without an edit of the template.
	changed, kept []string
}

// value returns the next value of a field. base is what the template had before, and want what it has now.
func (m *merge) value(path string, base, want, live any) any {
	if before, conflicted := m.earlier[path]; conflicted {
		base = before
	}

	wantFields, wantsObject := want.(fields)
	liveFields, hasObject := live.(fields)

	switch {
	case wantsObject && hasObject:
		baseFields, _ := base.(fields)
		return m.object(path, baseFields, wantFields, liveFields)
	case reflect.DeepEqual(want, live):
		return live
	case reflect.DeepEqual(want, base):
		m.kept = append(m.kept, path)
		return live
	case !reflect.DeepEqual(live, base) || m.manifests.set(path):
		m.conflicts[path] = base
		return live
	}

	m.changed = append(m.changed, path)
	return want
}

func (m *merge) object(path string, base, want, live fields) fields {
	next := fields{}
	for _, key := range keysOf(want, live) {
		if value := m.value(path+"."+key, base[key], want[key], live[key]); value != nil {
			next[key] = value
		}
	}
	return next
}
