package chat

// Opened holds the result of decrypting an entry of a private (end-to-end encrypted) conversation. The plaintext
// itself is in the entry's Body.
type Opened struct {
	Stored    Body      // the encrypted body as the server stores it; the Merkle leaf hash is computed from this body
	Structure Structure // the metadata, with the mentions and attachments that the sender signed
	Seen      Seq       // the latest entry that the sender had read; 0 if none
	Err       error     // why decryption or verification failed; if set, the entry has no text
}

// SealedFile holds the keys and checksums of an encrypted attachment.
type SealedFile struct {
	File    Blob // the attached file
	Preview Blob // the preview image; zero if there is none
}

// Blob describes one encrypted upload.
type Blob struct {
	ID     ClientID // the upload's ID
	Key    [32]byte // the key that decrypts the upload
	SHA256 Hash     // checksum of the ciphertext
	Size   uint64   // size of the plaintext, in bytes
}
