package value

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/bits"
	"strconv"
)

// exactDigits is how many decimal digits a float holds exactly.
const exactDigits = 15

// number parses an integer, or a float if it has a point or an exponent.
func (p *jsonParser) number() (Value, error) {
	start := p.at
	if p.peek() == '-' {
		p.at++
	}
	mantissa, digits := p.digits(0)
	if digits == 0 || digits > 1 && p.text[p.at-digits] == '0' {
		return Null, p.fault("malformed number")
	}
	whole, decimals := true, 0
	if p.peek() == '.' {
		whole = false
		p.at++
		mantissa, decimals = p.digits(mantissa)
		if decimals == 0 {
			return Null, p.fault("malformed number")
		}
	}
	if c := p.peek(); c == 'e' || c == 'E' {
		whole = false
		p.at++
		if c := p.peek(); c == '+' || c == '-' {
			p.at++
		}
		if _, count := p.digits(0); count == 0 {
			return Null, p.fault("malformed number")
		}
	} else if !whole && digits+decimals <= exactDigits { // both numbers are exact, so their quotient is rounded rightly
		f := float64(mantissa) / math.Pow10(decimals)
		if p.text[start] == '-' {
			f = -f
		}
		return Float(f), nil
	}
	text := p.text[start:p.at]
	if whole {
		n, err := strconv.ParseInt(string(text), 10, 64)
		if err != nil {
			return Null, p.fault("the integer %s does not fit into 64 bits", clip(string(text)))
		}
		return Int(n), nil
	}
	f, err := strconv.ParseFloat(string(text), 64)
	if err != nil {
		return Null, p.fault("the number %s does not fit into a float", clip(string(text)))
	}
	return Float(f), nil
}

// fractions appends the next items of a list while they are written as in most embeddings, with a sign or none, one digit, a
// point and few enough decimals to be exact; as far as items has room and no look is due. It leaves the rest to number.
func (p *jsonParser) fractions(items []Value) []Value {
	const longest = len(", -0.") + 2*8 // what is read of an item
	room := items[len(items):min(cap(items), len(items)+p.stepsLeft())]
	read := 0
	for ; read < len(room) && len(p.text)-p.at >= longest && p.text[p.at] == ','; read++ {
		text, at := p.text[p.at:], 1
		if text[at] == ' ' {
			at++
		}
		sign := uint64(0)
		if text[at] == '-' {
			sign = 1
		}
		at += int(sign)
		first := uint64(text[at] - '0')
		if first > 9 || text[at+1] != '.' {
			break
		}
		mantissa, decimals := eightDigits(first, text[at+2:])
		if decimals == 8 {
			var more int
			mantissa, more = eightDigits(mantissa, text[at+2+8:])
			decimals += more
		}
		at += 2 + decimals
		if decimals == 0 || 1+decimals > exactDigits || text[at]|0x20 == 'e' {
			break
		}
		f := float64(int64(mantissa)) / float64(int64(powersOfTen[decimals]))
		room[read].kind = KindFloat
		room[read].number = math.Float64bits(f) | sign<<63
		p.at += at
	}
	p.steps += read
	return items[:len(items)+read]
}

var powersOfTen = [exactDigits]uint64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14}

// eightDigits reads the digits with which eight bytes begin, all at once, and returns the number that they continue and their count.
func eightDigits(number uint64, text []byte) (uint64, int) {
	const each = 0x0101010101010101
	word := binary.LittleEndian.Uint64(text) ^ '0'*each
	count := bits.TrailingZeros64(((word+0x76*each)|word)&(0x80*each)) / 8 // the first byte above 9
	word <<= 8 * (8 - count)                                               // as if zeros stood before them
	word = (word*10 + word>>8) & 0x00ff00ff00ff00ff
	word = (word*100 + word>>16) & 0x0000ffff0000ffff
	word = (word*10000 + word>>32) & 0xffffffff
	return number*powersOfTen[count] + word, count
}

// digits reads digits, and returns the number that they continue, modulo 2^64, and their count.
func (p *jsonParser) digits(number uint64) (uint64, int) {
	count := 0
	for _, c := range p.text[p.at:] {
		if c < '0' || c > '9' {
			break
		}
		number = 10*number + uint64(c-'0')
		count++
	}
	p.at += count
	return number, count
}

// numbersAhead returns how many more items a list has, if it ends soon and they are all as plain as numbers; otherwise 0.
func (p *jsonParser) numbersAhead() int {
	const soonBytes = 128 << 10
	rest := p.text[p.at:min(len(p.text), p.at+soonBytes)]
	if nested := bytes.IndexByte(rest, '['); nested >= 0 {
		rest = rest[:nested]
	}
	rest, _, ends := bytes.Cut(rest, []byte{']'})
	if !ends || bytes.IndexByte(rest, '"') >= 0 {
		return 0
	}
	return bytes.Count(rest, []byte{','})
}
