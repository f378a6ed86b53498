package wire

import "github.com/chatnode/chatnode/chat"

// data reads custom data. The result never shares memory with the frame.
func (d *Decoder) data(string) chat.Data {
	d.p.peek() // skips whitespace
	start, refused := d.p.i, d.p.refused
	depth := d.p.depth
	d.p.depth = min(depth, DepthMax-chat.DataDepthMax) // the data of a list row starts deeper, and has the same limit
	ok := d.p.skip()
	d.p.depth = depth
	if !ok {
		return ""
	}
	data, err := chat.ParseData([]byte(d.p.s[start:d.p.i]))
	if err != nil && d.wrong == nil {
		d.wrong, d.p.refused = err, refused // for data that is nested too deeply, this error is more specific than the scanner's
	}
	return data
}

// checkData validates the custom data of a request that was not decoded from a frame.
func checkData(data chat.Data) error {
	if code, msg := data.Check(); code != chat.OK {
		return chat.E("decode", code, msg, nil)
	}
	return nil
}
