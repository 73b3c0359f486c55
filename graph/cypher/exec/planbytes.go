package exec

// Size returns the number of cached programs, and the memory of the regular expressions that they hold.
func (p *Plans) Size() (programs int, regexBytes int64) {
	list := p.kept.Load()
	if list == nil {
		return 0, 0
	}
	for i := range *list {
		regexBytes += int64((*list)[i].program.regexBytes)
	}
	return len(*list), regexBytes
}
