package oauth

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// runIssuer follows an issuer whose keys have the digest that published holds; 0 means that it is down, and 255 that it hangs.
func runIssuer(t *testing.T, published *atomic.Int32) (i *issuer, fetches *atomic.Int32) {
	fetches = new(atomic.Int32)
	i = newIssuer(func(ctx context.Context) (*keySet, error) {
		fetches.Add(1)
		switch version := published.Load(); version {
		case 255:
			<-ctx.Done()
			fallthrough
		case 0:
			return nil, errors.New("down")
		default:
			return &keySet{digest: [32]byte{byte(version)}}, nil
		}
	}, discarded)
	go i.run(t.Context())
	return i, fetches
}

func TestIssuer_KeysAreRefreshedAndOutlastAnOutageOfADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var published atomic.Int32
		published.Store(1)
		i, _ := runIssuer(t, &published)
		time.Sleep(time.Second)
		for _, step := range []struct {
			published int32
			after     time.Duration
			want      byte
		}{{2, refreshEvery, 2}, {0, keepFor - time.Minute, 2}, {0, time.Minute, 0}, {3, retryEvery, 3}} {
			published.Store(step.published)
			time.Sleep(step.after)
			got := byte(0)
			if set := i.current(time.Now()); set != nil {
				got = set.digest[0]
			}
			if got != step.want {
				t.Errorf("%+v: got the keys %d", step, got)
			}
		}
	})
}

func TestIssuer_AFloodOfUnknownKeysIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var published atomic.Int32
		published.Store(1)
		i, fetches := runIssuer(t, &published)
		var requests sync.WaitGroup
		for range 1000 {
			requests.Go(func() {
				if _, err := i.await(); err != nil {
					t.Error(err)
				}
			})
			time.Sleep(10 * time.Millisecond)
		}
		requests.Wait()
		if got := fetches.Load(); got > 12 {
			t.Errorf("%d fetches in 10 s, want one a second", got)
		}

		published.Store(255)
		began := time.Now()
		var atOnce atomic.Int32
		for range maxWaiting + 10 {
			requests.Go(func() {
				if _, err := i.await(); err == ErrIssuerDown && time.Since(began) == 0 {
					atOnce.Add(1)
				}
			})
		}
		requests.Wait()
		if took := time.Since(began); took != maxWait || atOnce.Load() != 10 {
			t.Errorf("with an issuer that hangs, %d requests were refused at once and the last after %v", atOnce.Load(), took)
		}
	})
}

func TestKeySet_RemembersABoundedNumberOfTokens(t *testing.T) {
	set, err := parseKeySet([]byte(`{"keys":[]}`))
	if err != nil {
		t.Fatal(err)
	}
	for i := range maxVerified + 100 {
		set.remember([32]byte{byte(i), byte(i >> 8)}, Grant{})
	}
	if len(set.verified) != maxVerified {
		t.Errorf("%d tokens are remembered, want %d", len(set.verified), maxVerified)
	}
}
