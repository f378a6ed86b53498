// Package sealed implements the end-to-end encryption (E2EE) of private conversations: the binary formats, the
// cryptography and the validation rules. It performs no I/O and does not read the clock. Most applications
// should use package client, which calls this package automatically.
//
// docs/internals/encryption-spec.md is the specification, and docs/guides/encryption-threat-model.md describes
// what the design protects against.
//
// # Overview
//
// Each user has a key that the user's devices share, and each conversation has a key that its members share. Both
// kinds of key are distributed through logs of signed statements, called key logs. [UserLog] tracks a user's log, and
// [Conv] tracks a conversation's log. A statement that introduces a key comes with a wrapped key (a "box") for each
// recipient. A device stores only its own private keys ([Device]) and derives all other keys from the logs. Every
// client validates every statement, so the server is trusted only to deliver them.
//
// # Terms
//
//   - A statement is a signed log entry that changes devices, members or keys.
//   - A state is the hash of a valid statement. It covers all earlier statements in the same log.
//   - A link is an older key encrypted with a newer one, which lets the holder of the newer key read history.
//   - A key reset ([Anew]) replaces all of a user's devices without approval from an existing device.
//   - A generation ("life" in the code) is the part of a key log from its start or a key reset up to the next
//     key reset.
//
// # Invariants
//
//   - S1: The validity of a statement depends only on earlier entries and on the key log states that it pins (refers
//     to by hash). All clients therefore skip the same statements, whenever they read them.
//   - S2: A statement that removes its own signer is invalid, so the device that generated a key always remains
//     visible.
//   - S3: A secret from a wrapped key or link is used only if it matches the signed check value or public key.
//   - S4: A message is invalid if it does not use the latest key, or if a member has left since that key was
//     created.
//   - S5: A message is valid only once, and only with its original conversation, type, target and sender.
//
// The types in this package are not safe for concurrent use.
package sealed
