# Reads old Go source from its first file, and copies the output of golangci-lint from standard input. It omits the findings of gocritic
# in statements that the old source has too, in any file, because code that was only moved is not new. It fails if any output remains.

function trimmed(line) {
	gsub(/^[ \t]+|[ \t]+$/, "", line)
	return line
}

# continues reports whether the expression on a line goes on in the next one.
function continues(line) {
	return line ~ /(\(|&&|\|\|)$/
}

# statement returns the text that includes a line of a file, with the lines that it continues and those that continue it.
function statement(file, number,    n, line, text) {
	while ((getline line <file) > 0) {
		text = text trimmed(line)
		n++
		if (continues(line)) continue
		if (n >= number) break
		text = ""
	}
	close(file)
	return text
}

FILENAME != "-" {
	unfinished = unfinished trimmed($0)
	if (!continues($0)) {
		old[unfinished]
		unfinished = ""
	}
	next
}

/\(gocritic\)$/ {
	split($0, place, ":")
	if (seen[$0]++ || statement(place[1], place[2] + 0) in old) next
}

{
	print
	failed = 1
}

END { exit failed }
