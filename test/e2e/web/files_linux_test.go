//go:build e2e

package web

// sendsAPhoto has an engine shrink and upload a photo, and then show it.
func (v visitor) sendsAPhoto() {
	v.t.Helper()
	evaluate[any](v, filesJS)
	v.await(`person.pressLabel("Attach files")`)
	v.await(`person.chooseFiles(["garden.jpg"])`)
	v.await(`person.write("the garden")`)
	if size := evaluate[[2]int](v, `return person.seesPictures("the garden", 1)`); size[0] >= size[1] {
		v.t.Errorf("the preview has %v pixels, so it lies on its side", size)
	}
	v.await(`person.pressLabel("Photo", ".log")`)
	v.await(`person.seesImage('.shown img[alt="garden.jpg"]')`)
	v.await(`person.gets("/v1/users/ann/picture", 404)`) // and not 401: the cookie is set
	v.await(`person.gone(".shown .blur")`)
	if height := evaluate[float64](v, `return document.querySelector(".shown img").getBoundingClientRect().height`); height < 200 {
		v.t.Errorf("the photo in the viewer is %v pixels high", height)
	}
	v.shot("viewer")
	v.await(`person.pressLabel("Close", ".viewer")`)
	v.await(`person.gone(".viewer")`)
}
