//go:build e2e

package web

import (
	"testing"

	"github.com/chromedp/cdproto/page"
)

// withoutFiles takes the feature files out of the welcome, as it is absent from a cluster below level 3.
const withoutFiles = `{
  const data = Object.getOwnPropertyDescriptor(MessageEvent.prototype, "data").get;
  Object.defineProperty(MessageEvent.prototype, "data", { get() {
    const frame = data.call(this);
    return typeof frame === "string" && frame.includes('"welcome"') ? frame.replace('"files"', '"none"') : frame;
  } });
}`

// TestAttachByAddress: where the service keeps no files, the clip asks for a web address.
func TestAttachByAddress(t *testing.T) {
	t.Parallel()
	_, n, ann := withAnn(t)
	command(ann, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: withoutFiles})
	ann.visit(n.URL() + "/c/d~ann~bob")
	call[bool](ann, "press", `[aria-label="Attach a file"]`, "")
	accessible(ann)
	call[bool](ann, "fill", "#address", "plan.pdf")
	call[bool](ann, "press", "dialog .btn.main", "Attach")
	call[string](ann, "says", "dialog .note", "starts with https://")
	call[bool](ann, "fill", "#address", "https://files.example.org/2026/tea%20plan.pdf")
	call[bool](ann, "press", "dialog .btn.main", "Attach")
	call[string](ann, "says", ".attached", "tea plan.pdf")
	call[bool](ann, "write", "This is the plan")
	call[string](ann, "says", `.msg[data-seq] .files a[href="https://files.example.org/2026/tea%20plan.pdf"]`, "tea plan.pdf")
}
