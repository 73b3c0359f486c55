package regex

// GroupNames returns the name of each group of a Match, or "" for a group without one.
func (f *Finder) GroupNames() []string {
	if f.back == nil {
		return f.first.SubexpNames()[1:]
	}
	names := f.back.first.GetGroupNames()
	for i, name := range names {
		if name != "" && name[0] >= '0' && name[0] <= '9' {
			names[i] = ""
		}
	}
	return names
}
