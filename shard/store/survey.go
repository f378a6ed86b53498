package store

// Survey checks a snapshot stream that is kept instead of installed. One goroutine uses it.
type Survey struct {
	in  reading
	err error
}

// Surveyed is what a complete stream holds.
type Surveyed struct {
	Header
	Rows  uint64
	Bytes uint64 // of rows
}

// NewSurvey begins one.
func NewSurvey() *Survey {
	return &Survey{in: reading{
		begin: func(Header) error { return nil },
		row:   func([]byte, []byte) error { return nil },
		end:   func() error { return nil },
	}}
}

// Visit has fn see each row, whose key begins behind the group's number. fn may keep neither key nor value.
func (s *Survey) Visit(fn func(key, val []byte) error) *Survey {
	s.in.row = fn
	return s
}

// Write takes the next bytes of the stream, in pieces of any size.
func (s *Survey) Write(p []byte) (int, error) {
	if s.err == nil {
		s.err = s.in.write(p)
	}
	if s.err != nil {
		return 0, s.err
	}
	return len(p), nil
}

// Result says what the stream holds, or [ErrIncomplete] when it has not come to its end.
func (s *Survey) Result() (Surveyed, error) {
	if s.err == nil && !s.in.whole() {
		return Surveyed{}, ErrIncomplete
	}
	return Surveyed{Header: s.in.header, Rows: s.in.read.rows, Bytes: s.in.read.bytes}, s.err
}
