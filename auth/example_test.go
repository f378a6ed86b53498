package auth_test

import (
	"fmt"
	"log"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
)

// This example issues a token for a user of your application, and verifies it as the server would.
func Example() {
	// In a real program, read the cluster's auth secret from its file.
	scheme, err := auth.NewHS256([]byte("an example secret of at least 32 bytes"), "")
	if err != nil {
		log.Fatal(err)
	}
	token, err := scheme.Mint(auth.Principal{User: "ann"}, time.Now(), time.Hour)
	if err != nil {
		log.Fatal(err)
	}

	verifier := auth.NewVerifier(scheme, time.Now, nil)
	who, err := verifier.Verify(token)
	fmt.Println(who.User, err)

	_, err = verifier.Verify("not a token")
	fmt.Println(chat.CodeOf(err))
	// Output:
	// ann <nil>
	// unauthenticated
}
