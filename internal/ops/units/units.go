// Package units parses durations, sizes and booleans as operators write them. Flags, environment variables and configuration files all use
// these parsers, so that a value which is valid in one place is valid in the others.
package units

import (
	"fmt"
	"math/big"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const day = 24 * time.Hour

var (
	durationSyntax = regexp.MustCompile(`^[+-]?((\d+\.?\d*|\.\d+)(ns|[uµμ]s|ms|[smhdw]))+$`)
	durationPart   = regexp.MustCompile(`([\d.]+)([^\d.]+)`)
	durationUnits  = map[string]time.Duration{
		"ns": time.Nanosecond, "us": time.Microsecond, "µs": time.Microsecond, "μs": time.Microsecond, "ms": time.Millisecond,
		"s": time.Second, "m": time.Minute, "h": time.Hour, "d": day, "w": 7 * day,
	}
)

// ParseDuration is like [time.ParseDuration], but also accepts days (d, always 24 hours) and weeks (w), as in 1w2d12h. Only 0 needs no unit.
func ParseDuration(text string) (time.Duration, error) {
	text = strings.TrimSpace(text)
	if d, err := time.ParseDuration(text); err == nil {
		return d, nil
	}
	if !durationSyntax.MatchString(text) {
		return 0, fmt.Errorf("invalid duration %q: use a number with the unit ms, s, m, h, d or w, such as 15s, 12h or 14d", text)
	}
	sum := new(big.Int)
	for _, part := range durationPart.FindAllStringSubmatch(text, -1) {
		sum.Add(sum, scale(part[1], int64(durationUnits[part[2]])))
	}
	if text[0] == '-' {
		sum.Neg(sum)
	}
	if !sum.IsInt64() {
		return 0, fmt.Errorf("the duration %q is too long: the limit is 292 years", text)
	}
	return time.Duration(sum.Int64()), nil
}

// CheckNotMonths rejects a period such as 6m. It is for periods after which data is deleted, where people often mean months.
func CheckNotMonths(text string) error {
	text = strings.TrimSpace(text)
	number, inMinutes := strings.CutSuffix(text, "m")
	n, err := strconv.ParseFloat(number, 64)
	if isAmbiguous := inMinutes && err == nil && n > 0; !isAmbiguous {
		return nil
	}
	return fmt.Errorf("%s means minutes, not months: write %.0fd for months, or %.0fs for minutes", text, n*30, n*60)
}

var (
	sizeSyntax = regexp.MustCompile(`^(\d+(?:_\d+)*)(\.\d+)? ?([a-z]*)$`)
	// The units K, M, G and T are missing on purpose: they are decimal in Kubernetes, but binary in Docker.
	sizeUnits = map[string]int64{
		"": 1, "b": 1, "kb": 1e3, "mb": 1e6, "gb": 1e9, "tb": 1e12,
		"kib": 1 << 10, "mib": 1 << 20, "gib": 1 << 30, "tib": 1 << 40, "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30, "ti": 1 << 40,
	}
)

// ParseSize parses a number of bytes with an optional unit, such as 4096, 500MB or 1.5GiB. Units are not case-sensitive. KB, MB, GB and TB are
// powers of 1,000, and KiB, MiB, GiB and TiB are powers of 1,024.
func ParseSize(text string) (int64, error) {
	text = strings.TrimSpace(text)
	m := sizeSyntax.FindStringSubmatch(strings.ToLower(text))
	if m == nil || sizeUnits[m[3]] == 0 || sizeUnits[m[3]] == 1 && m[2] != "" {
		return 0, fmt.Errorf("invalid size %q: use a whole number of bytes, or a number with a unit, such as 512KiB, 100MB or 1.5GiB", text)
	}
	size := scale(strings.ReplaceAll(m[1], "_", "")+m[2], sizeUnits[m[3]])
	if !size.IsInt64() {
		return 0, fmt.Errorf("the size %q is too large", text)
	}
	return size.Int64(), nil
}

// scale multiplies a decimal number by unit and rounds down. The number must be well-formed.
func scale(number string, unit int64) *big.Int {
	whole, fraction, _ := strings.Cut(number, ".")
	n, _ := new(big.Int).SetString(whole+fraction, 10)
	divisor := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(len(fraction))), nil)
	return n.Quo(n.Mul(n, big.NewInt(unit)), divisor)
}

// ParseBool accepts true, yes, on and 1, their opposites, and the initials t, y, f and n. It is not case-sensitive.
func ParseBool(text string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return false, fmt.Errorf("invalid boolean %q: use true or false (or yes or no, on or off, 1 or 0)", text)
}
