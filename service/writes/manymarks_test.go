package writes_test

import (
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/wire"
)

func TestMoreMarksThanOneCommandTakes(t *testing.T) {
	t.Parallel()
	c := sessiontest.New(t)
	marks := make([]wire.Mark, conv.MarkItemsMax+1)
	for i := range marks {
		marks[i] = wire.Mark{Conv: chat.ConvID(fmt.Sprint("c", i)), Read: 1}
	}
	done := make(chan error)
	c.Deps().Marks.Write("ann", marks, func(err error) { done <- err })
	if err := <-done; err != nil {
		t.Error(err)
	}
}
