package store

import "io"

// Survey verifies a snapshot stream without installing it. It is not safe for concurrent use.
type Survey struct {
	in  reading
	err error
}

// Surveyed describes the content of a complete snapshot stream.
type Surveyed struct {
	Header
	Rows    uint64   // like Bytes, only an upper bound for a stream of tables
	Bytes   uint64   // total size of the rows
	Listing *Listing // nil for a stream of rows
}

// NewSurvey returns a Survey for one stream.
func NewSurvey() *Survey {
	return &Survey{in: reading{
		begin: func(Header) error { return nil },
		row:   func([]byte, []byte) error { return nil },
		end:   func() error { return nil },
		tables: tableReading{
			keep:  func(TableSum) {},
			table: func(Table, uint64) (io.WriteCloser, error) { return discarded{io.Discard}, nil },
		},
	}}
}

type discarded struct{ io.Writer }

func (discarded) Close() error { return nil }

// VisitTables sets a function that is called for each table. Its writer receives the table from the offset on, and is closed only if the
// table is complete. The Survey does not compare the content with [Table.Sum].
func (s *Survey) VisitTables(fn func(t Table, offset uint64) (io.WriteCloser, error)) *Survey {
	s.in.tables.table = fn
	return s
}

// Visit sets a function that is called for each row. The key has no group prefix. fn must not retain the key or the
// value.
func (s *Survey) Visit(fn func(key, val []byte) error) *Survey {
	s.in.row = fn
	return s
}

// Write consumes the next bytes of the stream, in pieces of any size.
func (s *Survey) Write(p []byte) (int, error) {
	if s.err == nil {
		s.err = s.in.write(p)
	}
	if s.err != nil {
		return 0, s.err
	}
	return len(p), nil
}

// Header returns the stream's header, or the zero value until it has been written.
func (s *Survey) Header() Header { return s.in.header }

// Result describes the stream's content. It returns [ErrIncomplete] if the stream has not been written completely.
func (s *Survey) Result() (Surveyed, error) {
	if s.err == nil && !s.in.whole() {
		return Surveyed{}, ErrIncomplete
	}
	if l := s.in.tables.listing; l != nil {
		return Surveyed{Header: l.Header, Rows: l.rows, Bytes: l.bytes, Listing: l}, s.err
	}
	return Surveyed{Header: s.in.header, Rows: s.in.read.rows, Bytes: s.in.read.bytes}, s.err
}
