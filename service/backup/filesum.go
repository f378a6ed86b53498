package backup

import (
	"bufio"
	"bytes"
	"context"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"hash"
	"io"

	"filippo.io/age"
)

// The name of an encrypted attachment does not reveal its hash, so it needs a checksum that can be verified without a secret key. A trailer
// like that of tables would make it unreadable for age, and so for released versions. The checksum is therefore a stanza in the age header,
// which readers skip like that of an unknown recipient (https://age-encryption.org/v1).
//
// The stanza has a CRC of the object's name and of everything after the header. The header ends with a MAC that depends on that CRC, so the
// stanza also has the key of the MAC, which then serves as the checksum of the header. That key is derived from the file key with a one-way
// function, and does not help to decrypt or to change the content.
const (
	ageIntro      = "age-encryption.org/v1\n"
	ageFooter     = "---"               // begins the last line of the header, and ends what the MAC covers
	ageMACBytes   = len(" ") + 43 + 1   // the rest of that line
	ageNonceBytes = 16                  // follow the header
	ageHeaderMax  = recipientsMax << 11 // a post-quantum stanza has 1.6 kB
	sumStanza     = "-> chatnode-checksum %x %x\n\n"

	sumStanzaBytes = int64(len(sumStanza)-len("%x%x")) + 2*(sha256.Size+trailerBytes)
)

// errNoChecksum is the result of checking an encrypted attachment that release 0.8.0 or earlier stored.
var errNoChecksum = errors.New("the attachment has no checksum")

// signHeader returns an age header that has the checksum and the recipients' stanzas.
func signHeader(macKey, crc, stanzas []byte) []byte {
	header := fmt.Appendf(nil, ageIntro+sumStanza+"%s"+ageFooter, macKey, crc, stanzas)
	mac := hmac.New(sha256.New, macKey)
	mac.Write(header) // writing to a hash never fails
	return fmt.Appendf(header, " %s\n", base64.RawStdEncoding.EncodeToString(mac.Sum(nil)))
}

// macKeyRecorder is a recipient that also derives the key of the header's MAC.
type macKeyRecorder struct {
	age.Recipient
	macKey []byte
}

// WrapWithLabels implements [age.RecipientWithLabels].
func (r *macKeyRecorder) WrapWithLabels(fileKey []byte) (_ []*age.Stanza, labels []string, err error) {
	if r.macKey, err = hkdf.Key(sha256.New, fileKey, nil, "header", sha256.Size); err != nil {
		return nil, nil, err
	}
	if labeled, is := r.Recipient.(age.RecipientWithLabels); is {
		return labeled.WrapWithLabels(fileKey)
	}
	stanzas, err := r.Wrap(fileKey)
	return stanzas, nil, err
}

// fileEncrypter encrypts an attachment. The checksum precedes the content, so Close replaces a preliminary header of the same size.
type fileEncrypter struct {
	io.WriteCloser
	to              draft
	macKey, stanzas []byte
	crc             hash.Hash
}

// encryptingFile is like [Repository.encrypting], but adds a checksum.
func (p *Repository) encryptingFile(name string, to draft) (_ io.WriteCloser, err error) {
	if len(p.o.Recipients) == 0 {
		return nopCloser{to}, nil
	}
	e := &fileEncrypter{to: to, crc: newTrailer(name)}
	first, start := &macKeyRecorder{Recipient: p.o.Recipients[0]}, new(bytes.Buffer)
	out := io.Writer(start)
	e.WriteCloser, err = age.Encrypt(writerFunc(func(b []byte) (int, error) { return out.Write(b) }), append(Recipients{first}, p.o.Recipients[1:]...)...)
	if err != nil {
		return nil, err
	}
	header := start.Next(start.Len() - ageNonceBytes)
	e.macKey, e.stanzas = first.macKey, header[len(ageIntro):len(header)-len(ageFooter)-ageMACBytes]
	if _, err := to.Write(e.header()); err != nil {
		return nil, err
	}
	out = io.MultiWriter(to, e.crc)
	_, err = out.Write(start.Bytes())
	return e, err
}

func (e *fileEncrypter) header() []byte { return signHeader(e.macKey, e.crc.Sum(nil), e.stanzas) }

// Close completes the object.
func (e *fileEncrypter) Close() error {
	if err := e.WriteCloser.Close(); err != nil {
		return err
	}
	return e.to.rewriteStart(e.header())
}

// checkEncryptedFile verifies the checksum of an encrypted attachment.
func (p *Repository) checkEncryptedFile(ctx context.Context, o object) error {
	raw, err := p.objects.open(ctx, o.name, 0, o.size)
	if err != nil {
		return err
	}
	defer raw.Close()
	r := bufio.NewReaderSize(raw, int(min(o.size, ageHeaderMax)))
	start, err := r.Peek(r.Size())
	if err != nil && err != io.EOF { //nolint:errorlint // errors of a broken connection wrap it
		return err
	}
	for _, recipientType := range []string{"X25519", "mlkem768x25519"} {
		if bytes.HasPrefix(start, []byte(ageIntro+"-> "+recipientType+" ")) {
			return errNoChecksum
		}
	}
	header, wantCRC, ok := verifyHeader(start)
	if !ok {
		return damagef(o.name, "is corrupt")
	}
	_, _ = r.Discard(len(header)) // it is in the buffer
	crc := newTrailer(o.name)
	if _, err := io.Copy(crc, r); err != nil {
		return err
	}
	if !bytes.Equal(crc.Sum(nil), wantCRC) {
		return damagef(o.name, "is corrupt")
	}
	return nil
}

// verifyHeader returns the age header at the start of an object and the CRC in it, and reports whether the header is intact.
func verifyHeader(start []byte) (header, crc []byte, ok bool) {
	var macKey []byte
	ours, rest, _ := bytes.Cut(start, []byte("\n\n"))
	if _, err := fmt.Sscanf(string(ours)+"\n\n", ageIntro+sumStanza, &macKey, &crc); err != nil {
		return nil, nil, false
	}
	header = signHeader(macKey, crc, rest[:bytes.Index(rest, []byte("\n"+ageFooter))+1])
	return header, crc, bytes.HasPrefix(start, header)
}
