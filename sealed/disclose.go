package sealed

import "github.com/chatnode/chatnode/chat"

// Disclose returns the decrypted payload of an entry, which includes its content and the sender's signature. A
// third party can verify it with [Conv.OpenDisclosed]. The payload reveals this message and the keys of its
// attachments, but no other message.
func (c *Conv) Disclose(e *chat.Entry, logs Logs) (disclosed string, err error) {
	_, err = c.open(e, logs, func(k *convKey, sealed, head []byte) ([]byte, error) {
		inner, err := k.decrypt(sealed, head)
		disclosed = encode(inner)
		return inner, err
	})
	if err != nil {
		return "", err
	}
	return disclosed, nil
}

// OpenDisclosed is like [Conv.Open], but needs no conversation key. It verifies the payload that a member
// obtained from [Conv.Disclose].
func (c *Conv) OpenDisclosed(e *chat.Entry, disclosed string, logs Logs) (*Text, error) {
	return c.open(e, logs, func(*convKey, []byte, []byte) ([]byte, error) {
		inner, ok := decode(disclosed)
		if !ok {
			return nil, ErrMalformed
		}
		return inner, nil
	})
}
