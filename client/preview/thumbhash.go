package preview

import (
	"image"
	"math"
)

// thumbHash encodes a picture of at most 100 pixels on each side in the format of ThumbHash
// (https://evanw.github.io/thumbhash/): the lowest frequencies of its luminance, two color axes, and opacity.
func thumbHash(m *image.RGBA) []byte {
	w, h := m.Rect.Dx(), m.Rect.Dy()
	planes, transparent := splitChannels(m)
	detail := 7.0
	if transparent {
		detail = 5 // leaves room for the opacity
	}
	across, down := max(1, round(detail*float64(w)/float64(max(w, h)))), max(1, round(detail*float64(h)/float64(max(w, h))))
	light := transform(planes[0], w, h, max(3, across), max(3, down))
	yellow, red := transform(planes[1], w, h, 3, 3), transform(planes[2], w, h, 3, 3)
	channels := []spectrum{light, yellow, red}

	first := round(63*light.mean) | round(31.5+31.5*yellow.mean)<<6 | round(31.5+31.5*red.mean)<<12 | round(31*light.scale)<<18
	second := round(63*yellow.scale)<<3 | round(63*red.scale)<<9
	if w > h {
		second |= down | 1<<15
	} else {
		second |= across
	}
	hash := []byte{byte(first), byte(first >> 8), byte(first >> 16), byte(second), byte(second >> 8)}
	if transparent {
		opacity := transform(planes[3], w, h, 5, 5)
		hash[2] |= 0x80
		hash = append(hash, byte(round(15*opacity.mean)|round(15*opacity.scale)<<4))
		channels = append(channels, opacity)
	}
	low := true // two terms share a byte
	for _, c := range channels {
		for _, term := range c.terms {
			nibble := byte(0)
			if c.scale > 0 {
				nibble = byte(round(15 * (0.5 + 0.5/c.scale*term)))
			}
			if low {
				hash = append(hash, nibble)
			} else {
				hash[len(hash)-1] |= nibble << 4
			}
			low = !low
		}
	}
	return hash
}

func round(f float64) int { return int(math.Floor(f + 0.5)) }

// splitChannels splits an image into four channels: luminance, the yellow-blue axis, the red-green axis, and opacity.
// Transparent pixels are given the image's average color.
func splitChannels(m *image.RGBA) (planes [4][]float64, transparent bool) {
	var sum [4]float64
	for i, v := range m.Pix {
		sum[i%4] += float64(v)
	}
	for i := 0; i < len(m.Pix); i += 4 {
		alpha := float64(m.Pix[i+3]) / 255
		color := func(c int) float64 { return float64(m.Pix[i+c])/255 + sum[c]/max(sum[3], 1)*(1-alpha) }
		r, g, b := color(0), color(1), color(2)
		for c, v := range [4]float64{(r + g + b) / 3, (r+g)/2 - b, r - g, alpha} {
			planes[c] = append(planes[c], v)
		}
	}
	return planes, !m.Opaque()
}

// spectrum holds the lowest-frequency terms of a channel's discrete cosine transform.
type spectrum struct {
	mean  float64
	terms []float64
	scale float64 // the largest magnitude among the terms
}

// transform computes the low-frequency terms of a discrete cosine transform. The terms form a triangle that spans
// `across` horizontal and `down` vertical frequencies.
func transform(plane []float64, w, h, across, down int) (s spectrum) {
	for fy := range down {
		for fx := 0; fx*down < across*(down-fy); fx++ {
			term := 0.0
			for i, v := range plane {
				x, y := float64(i%w)+0.5, float64(i/w)+0.5
				term += v * math.Cos(math.Pi/float64(w)*float64(fx)*x) * math.Cos(math.Pi/float64(h)*float64(fy)*y)
			}
			term /= float64(len(plane))
			if fx == 0 && fy == 0 {
				s.mean = term
				continue
			}
			s.terms, s.scale = append(s.terms, term), max(s.scale, math.Abs(term))
		}
	}
	return s
}
