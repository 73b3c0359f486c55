package value

import (
	"bytes"
	"math"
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
		if mantissa, decimals = p.digits(mantissa); decimals == 0 {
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

// digits reads digits, and returns the number that they continue, modulo 2^64, and their count.
func (p *jsonParser) digits(number uint64) (uint64, int) {
	count := 0
	for _, c := range p.text[p.at:] {
		if c < '0' || c > '9' {
			break
		}
		number, count = 10*number+uint64(c-'0'), count+1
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
