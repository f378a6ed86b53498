package wire

// Check implements [Request].
func (v *DraftRequest) Check() error {
	if len(v.Text) > DraftBytesMax {
		return tooLarge("a draft must be at most %d bytes long", DraftBytesMax)
	}
	return v.Header.Check()
}

// Check implements [Request].
func (*DraftsRequest) Check() error { return nil }
