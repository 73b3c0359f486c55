#include "textflag.h"

// The kernels of kernels.go with AVX2. Operands are in Go's order: the destination is last, and of a - b or a < b, b is
// first.

// DOT adds the products of 32 components of a row with those in Y6 and Y7.
#define DOT(row, sum) \
	VPMOVSXBW (row)(AX*1), Y4   \
	VPMOVSXBW 16(row)(AX*1), Y5 \
	VPMADDWD  Y6, Y4, Y4        \
	VPMADDWD  Y7, Y5, Y5        \
	VPADDD    Y4, Y5, Y4        \
	VPADDD    Y4, sum, sum

// func dotsAVX2(out *int32, rows int, q *int16, length int, codes *int8)
TEXT ·dotsAVX2(SB), NOSPLIT, $0-40
	MOVQ out+0(FP), DI
	MOVQ rows+8(FP), R8
	MOVQ q+16(FP), SI
	MOVQ length+24(FP), CX
	MOVQ codes+32(FP), DX

four:
	CMPQ  R8, $4
	JLT   row
	LEAQ  (DX)(CX*1), R9
	LEAQ  (DX)(CX*2), R10
	LEAQ  (R9)(CX*2), R11
	VPXOR Y0, Y0, Y0
	VPXOR Y1, Y1, Y1
	VPXOR Y2, Y2, Y2
	VPXOR Y3, Y3, Y3
	XORQ  AX, AX

fourColumns:
	VMOVDQU (SI)(AX*2), Y6
	VMOVDQU 32(SI)(AX*2), Y7
	DOT(DX, Y0)
	DOT(R9, Y1)
	DOT(R10, Y2)
	DOT(R11, Y3)
	ADDQ    $32, AX
	CMPQ    AX, CX
	JLT     fourColumns

	VPHADDD      Y1, Y0, Y0
	VPHADDD      Y3, Y2, Y2
	VPHADDD      Y2, Y0, Y0
	VEXTRACTI128 $1, Y0, X1
	VPADDD       X1, X0, X0
	VMOVDQU      X0, (DI)
	ADDQ         $16, DI
	LEAQ         (DX)(CX*4), DX
	SUBQ         $4, R8
	JMP          four

row:
	TESTQ R8, R8
	JZ    done
	VPXOR Y0, Y0, Y0
	VPXOR Y1, Y1, Y1
	XORQ  AX, AX

columns:
	VPMOVSXBW (DX)(AX*1), Y2
	VPMOVSXBW 16(DX)(AX*1), Y3
	VPMADDWD  (SI)(AX*2), Y2, Y2
	VPMADDWD  32(SI)(AX*2), Y3, Y3
	VPADDD    Y2, Y0, Y0
	VPADDD    Y3, Y1, Y1
	ADDQ      $32, AX
	CMPQ      AX, CX
	JLT       columns

	VPADDD       Y1, Y0, Y0
	VEXTRACTI128 $1, Y0, X1
	VPADDD       X1, X0, X0
	VPSHUFD      $0x4e, X0, X1
	VPADDD       X1, X0, X0
	VPSHUFD      $0xb1, X0, X1
	VPADDD       X1, X0, X0
	VMOVD        X0, (DI)
	ADDQ         $4, DI
	ADDQ         CX, DX
	DECQ         R8
	JMP          row

done:
	VZEROUPPER
	RET

// LINE adds the table's entries for one line of signs to the bytes of Y0 (slots 0 to 15) and Y1 (slots 16 to 31).
#define LINE(at) \
	VMOVDQU at(SI), Y2     \
	VMOVDQU at(DX), Y3     \
	VPSRLW  $4, Y2, Y4     \
	VPAND   Y15, Y2, Y2    \
	VPAND   Y15, Y4, Y4    \
	VPSHUFB Y2, Y3, Y2     \
	VPSHUFB Y4, Y3, Y4     \
	VPADDB  Y2, Y0, Y0     \
	VPADDB  Y4, Y1, Y1

// EIGHT compares the estimates of eight slots, whose sums are words in X0, with the limit and shifts the result into AX.
#define EIGHT(sums, at) \
	VPMOVZXWD sums, Y0            \
	VCVTDQ2PS Y0, Y0              \
	VMULPS    Y12, Y0, Y0         \
	VADDPS    Y13, Y0, Y0         \
	VPMOVZXWD (2*at)(R9), Y4      \
	VPSLLD    $16, Y4, Y4         \
	VMULPS    Y4, Y0, Y0          \
	VADDPS    (4*at)(R8), Y14, Y4 \
	VSUBPS    Y0, Y4, Y4          \
	VCMPPS    $17, Y15, Y4, Y4    \
	VMOVMSKPS Y4, BX              \
	SHLL      $at, BX             \
	ORL       BX, AX

// func scanAVX2(signs, table *byte, length int, add *[slots]float32, factor *[slots]short, t *scanTerms) uint32
TEXT ·scanAVX2(SB), NOSPLIT, $0-52
	MOVQ signs+0(FP), SI
	MOVQ table+8(FP), DX
	MOVQ length+16(FP), CX
	MOVQ add+24(FP), R8
	MOVQ factor+32(FP), R9
	MOVQ t+40(FP), R10

	MOVQ         $0x0f0f0f0f0f0f0f0f, AX
	VMOVQ        AX, X15
	VPBROADCASTQ X15, Y15
	MOVQ         $0x00ff00ff00ff00ff, AX
	VMOVQ        AX, X14
	VPBROADCASTQ X14, Y14
	VPXOR        Y8, Y8, Y8
	VPXOR        Y9, Y9, Y9
	VPXOR        Y10, Y10, Y10
	VPXOR        Y11, Y11, Y11

	// Four entries of at most 63 fit into a byte. Then even slots go to the words of Y8 and Y10, odd ones to Y9 and Y11.
lines:
	VPXOR  Y0, Y0, Y0
	VPXOR  Y1, Y1, Y1
	LINE(0)
	LINE(32)
	LINE(64)
	LINE(96)
	VPAND  Y14, Y0, Y5
	VPAND  Y14, Y1, Y6
	VPSRLW $8, Y0, Y0
	VPSRLW $8, Y1, Y1
	VPADDW Y5, Y8, Y8
	VPADDW Y0, Y9, Y9
	VPADDW Y6, Y10, Y10
	VPADDW Y1, Y11, Y11
	ADDQ   $128, SI
	ADDQ   $128, DX
	SUBQ   $128, CX
	JG     lines

	// The halves of a line are different components of the same slots.
	VEXTRACTI128 $1, Y8, X0
	VPADDW       X0, X8, X8
	VEXTRACTI128 $1, Y9, X0
	VPADDW       X0, X9, X9
	VEXTRACTI128 $1, Y10, X0
	VPADDW       X0, X10, X10
	VEXTRACTI128 $1, Y11, X0
	VPADDW       X0, X11, X11
	VPUNPCKLWD   X9, X8, X1
	VPUNPCKHWD   X9, X8, X2
	VPUNPCKLWD   X11, X10, X3
	VPUNPCKHWD   X11, X10, X5

	VBROADCASTSS 0(R10), Y12
	VBROADCASTSS 4(R10), Y13
	VBROADCASTSS 8(R10), Y14
	VBROADCASTSS 12(R10), Y15
	XORL         AX, AX
	EIGHT(X1, 0)
	EIGHT(X2, 8)
	EIGHT(X3, 16)
	EIGHT(X5, 24)
	MOVL         AX, ret+48(FP)
	VZEROUPPER
	RET

// func butterflyAVX2(a, b *float32, length int)
TEXT ·butterflyAVX2(SB), NOSPLIT, $0-24
	MOVQ a+0(FP), DI
	MOVQ b+8(FP), SI
	MOVQ length+16(FP), CX
	XORQ AX, AX

pairs:
	VMOVUPS (DI)(AX*4), Y0
	VMOVUPS (SI)(AX*4), Y1
	VADDPS  Y1, Y0, Y2
	VSUBPS  Y1, Y0, Y3
	VMOVUPS Y2, (DI)(AX*4)
	VMOVUPS Y3, (SI)(AX*4)
	ADDQ    $8, AX
	CMPQ    AX, CX
	JLT     pairs
	VZEROUPPER
	RET

// REDUCE adds up the eight partial sums of a register, and stores the sum.
#define REDUCE(wide, low, at) \
	VEXTRACTF128 $1, wide, X1  \
	VADDPS       X1, low, X0   \
	VPSHUFD      $0x4e, X0, X1 \
	VADDPS       X1, X0, X0    \
	VPSHUFD      $0xb1, X0, X1 \
	VADDPS       X1, X0, X0    \
	VMOVSS       X0, at(DI)

// func residueAVX2(r *residue, signs *byte, codes *int8, length int, scale float32, centre *int8, centreScale float32)
TEXT ·residueAVX2(SB), NOSPLIT, $0-52
	MOVQ         r+0(FP), DI
	MOVQ         signs+8(FP), SI
	MOVQ         codes+16(FP), DX
	MOVQ         length+24(FP), CX
	VBROADCASTSS scale+32(FP), Y12
	MOVQ         centre+40(FP), R8
	VBROADCASTSS centreScale+48(FP), Y13
	VPCMPEQD     Y14, Y14, Y14
	VPSRLD       $1, Y14, Y15
	VPSLLD       $31, Y14, Y14
	VXORPS       Y8, Y8, Y8
	VXORPS       Y9, Y9, Y9
	VXORPS       Y10, Y10, Y10
	XORQ         AX, AX

components:
	VPMOVSXBD (DX)(AX*1), Y0
	VPMOVSXBD (R8)(AX*1), Y1
	VCVTDQ2PS Y0, Y0
	VCVTDQ2PS Y1, Y1
	VMULPS    Y12, Y0, Y0
	VMULPS    Y13, Y1, Y1
	VSUBPS    Y1, Y0, Y0
	VMOVMSKPS Y0, BX
	MOVB      BX, (SI)
	VANDPS    Y15, Y0, Y2
	VADDPS    Y2, Y8, Y8
	VMULPS    Y0, Y0, Y3
	VADDPS    Y3, Y9, Y9
	VANDPS    Y14, Y0, Y4
	VXORPS    Y4, Y1, Y1
	VADDPS    Y1, Y10, Y10
	INCQ      SI
	ADDQ      $8, AX
	CMPQ      AX, CX
	JLT       components

	REDUCE(Y8, X8, 0)
	REDUCE(Y9, X9, 4)
	REDUCE(Y10, X10, 8)
	VZEROUPPER
	RET

// func accumulateAVX2(sum *float32, codes *int8, length int, scale float32)
TEXT ·accumulateAVX2(SB), NOSPLIT, $0-28
	MOVQ         sum+0(FP), DI
	MOVQ         codes+8(FP), DX
	MOVQ         length+16(FP), CX
	VBROADCASTSS scale+24(FP), Y12
	XORQ         AX, AX

more:
	VPMOVSXBD (DX)(AX*1), Y0
	VCVTDQ2PS Y0, Y0
	VMULPS    Y12, Y0, Y0
	VADDPS    (DI)(AX*4), Y0, Y0
	VMOVUPS   Y0, (DI)(AX*4)
	ADDQ      $8, AX
	CMPQ      AX, CX
	JLT       more
	VZEROUPPER
	RET

// func prefetch(p unsafe.Pointer, length int)
TEXT ·prefetch(SB), NOSPLIT, $0-16
	MOVQ p+0(FP), SI
	MOVQ length+8(FP), CX

line:
	PREFETCHT0 (SI)
	ADDQ       $64, SI
	SUBQ       $64, CX
	JG         line
	RET

// func greatestAVX2(v *float32, length int) float32
TEXT ·greatestAVX2(SB), NOSPLIT, $0-20
	MOVQ     v+0(FP), SI
	MOVQ     length+8(FP), CX
	VPCMPEQD Y15, Y15, Y15
	VPSRLD   $1, Y15, Y15
	VXORPS   Y0, Y0, Y0

eight:
	VANDPS (SI), Y15, Y1
	VMAXPS Y1, Y0, Y0
	ADDQ   $32, SI
	SUBQ   $8, CX
	JG     eight

	VEXTRACTF128 $1, Y0, X1
	VMAXPS       X1, X0, X0
	VPSHUFD      $0x4e, X0, X1
	VMAXPS       X1, X0, X0
	VPSHUFD      $0xb1, X0, X1
	VMAXPS       X1, X0, X0
	VMOVSS       X0, ret+16(FP)
	VZEROUPPER
	RET

// func roundAVX2(r *rounding, row *int8, v *float32, length int, scale float32)
TEXT ·roundAVX2(SB), NOSPLIT, $0-36
	MOVQ         r+0(FP), DI
	MOVQ         row+8(FP), DX
	MOVQ         v+16(FP), SI
	MOVQ         length+24(FP), CX
	VBROADCASTSS scale+32(FP), Y12
	VXORPD       Y8, Y8, Y8
	VPXOR        X9, X9, X9

eight:
	VMOVUPS      (SI), Y0
	VDIVPS       Y12, Y0, Y1
	VCVTPS2DQ    Y1, Y1
	VEXTRACTI128 $1, Y1, X2
	VPACKSSDW    X2, X1, X2
	VPMADDWD     X2, X2, X3
	VPADDD       X3, X9, X9
	VPACKSSWB    X2, X2, X2
	VMOVQ        X2, (DX)
	VCVTDQ2PS    Y1, Y1
	VMULPS       Y12, Y1, Y1
	VSUBPS       Y1, Y0, Y0
	VCVTPS2PD    X0, Y1
	VEXTRACTF128 $1, Y0, X0
	VCVTPS2PD    X0, Y2
	VMULPD       Y1, Y1, Y1
	VMULPD       Y2, Y2, Y2
	VADDPD       Y1, Y8, Y8
	VADDPD       Y2, Y8, Y8
	ADDQ         $32, SI
	ADDQ         $8, DX
	SUBQ         $8, CX
	JG           eight

	VMOVUPD Y8, (DI)
	VPSHUFD $0x4e, X9, X0
	VPADDD  X0, X9, X9
	VPSHUFD $0xb1, X9, X0
	VPADDD  X0, X9, X9
	VMOVD   X9, 32(DI)
	VZEROUPPER
	RET

// FLIPPED loads eight components and changes the signs that a byte of flips has bits for.
#define FLIPPED(components, flips, to) \
	VPBROADCASTB flips, to        \
	VPSLLVD      Y14, to, to      \
	VPAND        Y15, to, to      \
	VPXOR        components, to, to

// func turnAVX2(to *float32, toStride int, from *float32, fromStride, count int, flips *[band]uint64)
TEXT ·turnAVX2(SB), NOSPLIT, $0-48
	MOVQ      to+0(FP), DI
	MOVQ      toStride+8(FP), R8
	MOVQ      from+16(FP), SI
	MOVQ      fromStride+24(FP), R9
	MOVQ      count+32(FP), CX
	MOVQ      flips+40(FP), DX
	SHLQ      $2, R8
	SHLQ      $2, R9
	LEAQ      (R8)(R8*2), R10
	LEAQ      (R9)(R9*2), R11
	MOVQ      $0x18191a1b1c1d1e1f, AX // how far each bit of a byte is from the sign
	VMOVQ     AX, X14
	VPMOVZXBD X14, Y14
	VPCMPEQD  Y15, Y15, Y15
	VPSLLD    $31, Y15, Y15

eight:
	FLIPPED((SI), (DX), Y0)
	FLIPPED((SI)(R9*1), 8(DX), Y1)
	FLIPPED((SI)(R9*2), 16(DX), Y2)
	FLIPPED((SI)(R11*1), 24(DX), Y3)
	VUNPCKLPS    Y1, Y0, Y4
	VUNPCKHPS    Y1, Y0, Y5
	VUNPCKLPS    Y3, Y2, Y6
	VUNPCKHPS    Y3, Y2, Y7
	VUNPCKLPD    Y6, Y4, Y0
	VUNPCKHPD    Y6, Y4, Y1
	VUNPCKLPD    Y7, Y5, Y2
	VUNPCKHPD    Y7, Y5, Y3
	VMOVUPS      X0, (DI)
	VMOVUPS      X1, (DI)(R8*1)
	VMOVUPS      X2, (DI)(R8*2)
	VMOVUPS      X3, (DI)(R10*1)
	LEAQ         (DI)(R8*4), DI
	VEXTRACTF128 $1, Y0, (DI)
	VEXTRACTF128 $1, Y1, (DI)(R8*1)
	VEXTRACTF128 $1, Y2, (DI)(R8*2)
	VEXTRACTF128 $1, Y3, (DI)(R10*1)
	LEAQ         (DI)(R8*4), DI
	ADDQ         $32, SI
	INCQ         DX
	SUBQ         $8, CX
	JG           eight
	VZEROUPPER
	RET
