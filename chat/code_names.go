package chat

// Full spellings of the codes whose original names are abbreviated. Each has the same value as
// the abbreviated constant, which remains valid.
const (
	// ShuttingDown means that the node is stopping. Retry on another node.
	ShuttingDown = ShuttingDn

	// WrongCluster means that the request was meant for a different cluster.
	WrongCluster = WrongClust

	// UnsupportedVersion means that the node does not support the requested protocol version.
	UnsupportedVersion = UnsupportedVer
)
