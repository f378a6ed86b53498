package rawio

// Lender lends a buffer for one read.
type Lender interface {
	Lend() []byte // returns a buffer of 1 byte to 64 KiB
	Reclaim()     // takes the buffer back, because there was nothing to read
}

// Borrower is a reader that holds no buffer while it waits for data. The result of [Of] implements it if it reads from the socket directly.
type Borrower interface {
	// ReadBorrowed reads into a buffer from l. It reclaims the buffer unless it returns some data.
	ReadBorrowed(l Lender) (n int, err error)
}
