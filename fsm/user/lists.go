package user

import "github.com/chatnode/chatnode/fsm"

// rowList is a response that consists of rows, each with a name and a value.
type rowList []namedRow

type namedRow struct {
	name string
	val  []byte
}

// Walk implements [fsm.Walker].
func (l *rowList) Walk(f *fsm.Codec) {
	fsm.List(f, 1, (*[]namedRow)(l), 0, func(r *namedRow, f *fsm.Codec) {
		fsm.Text(f, 1, &r.name)
		fsm.Bytes(f, 2, &r.val)
	})
}

func appendRow(b []byte, name string, val []byte) []byte { return fsm.Write(b, rowList{{name, val}}) }

func eachRow(b []byte, fn func(name string, val []byte) error) error {
	rows, err := fsm.Read[rowList](b)
	for i := 0; err == nil && i < len(rows); i++ {
		err = fn(rows[i].name, rows[i].val)
	}
	return err
}

func readList[T any](b []byte, read func(string, []byte) (T, error)) (all []T, err error) {
	err = eachRow(b, func(name string, val []byte) error {
		row, err := read(name, val)
		all = append(all, row)
		return err
	})
	return all, err
}

// appendBools calls the function `ask` for each item and appends one byte per result.
func appendBools[T any](dst []byte, items []T, ask func(T) (bool, error)) ([]byte, error) {
	for _, item := range items {
		switch yes, err := ask(item); {
		case err != nil:
			return dst, err
		case yes:
			dst = append(dst, 1)
		default:
			dst = append(dst, 0)
		}
	}
	return dst, nil
}

func readBools(b []byte, n int) ([]bool, error) {
	if len(b) != n {
		return nil, fsm.ErrRead()
	}
	all := make([]bool, n)
	for i := range b {
		all[i] = b[i] == 1
	}
	return all, nil
}
