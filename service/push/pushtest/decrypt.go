package pushtest

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
)

const (
	saltBytes   = 16
	headerBytes = saltBytes + 4 + 1
	secretBytes = 32
	keyBytes    = 16
	nonceBytes  = 12
)

// Decrypt decrypts the body of a Web Push message (RFC 8291).
func Decrypt(key *ecdh.PrivateKey, auth, body []byte) ([]byte, error) {
	if len(body) < headerBytes || len(body) < headerBytes+int(body[headerBytes-1]) {
		return nil, errors.New("the Web Push body is too short")
	}
	salt, sender := body[:saltBytes], body[headerBytes:headerBytes+int(body[headerBytes-1])]
	record := body[headerBytes+len(sender):]
	if len(record) > int(binary.BigEndian.Uint32(body[saltBytes:])) {
		return nil, errors.New("the Web Push body contains more than one record")
	}
	public, err := ecdh.P256().NewPublicKey(sender)
	if err != nil {
		return nil, err
	}
	shared, err := key.ECDH(public)
	if err != nil {
		return nil, err
	}
	info := slices.Concat([]byte("WebPush: info\x00"), key.PublicKey().Bytes(), sender)
	secret, err := hkdf.Key(sha256.New, shared, auth, string(info), secretBytes)
	if err != nil {
		return nil, err
	}
	content, err := hkdf.Key(sha256.New, secret, salt, "Content-Encoding: aes128gcm\x00", keyBytes)
	if err != nil {
		return nil, err
	}
	nonce, err := hkdf.Key(sha256.New, secret, salt, "Content-Encoding: nonce\x00", nonceBytes)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(content)
	if err != nil {
		return nil, err
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		return nil, err
	}
	text, err := gcm.Open(nil, nonce, record, nil)
	if err != nil {
		return nil, err
	}
	for i, b := range slices.Backward(text) {
		if b == 2 { // the delimiter between the last record's text and its padding
			return text[:i], nil
		}
		if b != 0 {
			break
		}
	}
	return nil, errors.New("the padding of the Web Push body is malformed")
}
