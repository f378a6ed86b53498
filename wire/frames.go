package wire

// Frames collects JSON objects into one WebSocket frame. A single object is sent as it is, and several objects are sent as an
// array. The zero value is an empty frame that is ready to use.
type Frames struct {
	buf   []byte // '[' followed by the comma-separated objects
	count int
}

// Begin returns a buffer to which the caller appends one object. Pass the result to [Frames.Commit].
func (f *Frames) Begin() []byte {
	if f.count == 0 {
		return append(f.buf[:0], '[')
	}
	return append(f.buf, ',')
}

// Commit adds the object that was appended to the buffer from [Frames.Begin].
func (f *Frames) Commit(buf []byte) {
	f.buf = buf
	f.count++
}

// Len returns the number of buffered bytes.
func (f *Frames) Len() int { return len(f.buf) }

// Count returns the number of objects in the frame.
func (f *Frames) Count() int { return f.count }

// Bytes returns the finished frame, or nil if it is empty. Call it once per frame. The result is valid until the next call to
// Clear or Begin.
func (f *Frames) Bytes() []byte {
	switch f.count {
	case 0:
		return nil
	case 1:
		return f.buf[1:]
	}
	f.buf = append(f.buf, ']')
	return f.buf
}

// Clear empties f. It keeps the buffer for the next frame unless its capacity exceeds bytesMax.
func (f *Frames) Clear(bytesMax int) {
	if cap(f.buf) > bytesMax {
		f.buf = nil
	}
	f.buf, f.count = f.buf[:0], 0
}
