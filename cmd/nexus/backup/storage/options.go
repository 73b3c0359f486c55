package storage

import (
	"errors"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
)

// Options say where buckets are, and how they are used.
type Options struct {
	// Endpoint and Region are taken from the AWS_* variables if they are empty.
	Endpoint, Region string
	// Addressing is "path", "virtual", or "auto" or "" to choose by the endpoint.
	Addressing string
	// Encryption is what the server is asked for: "AES256", "aws:kms", "aws:kms=KEY", or "" for the bucket's default.
	Encryption string
}

// Check returns an error if Addressing or Encryption is invalid.
func (o Options) Check() error {
	_, badAddressing := o.lookup()
	_, badEncryption := o.serverSide()
	return errors.Join(badAddressing, badEncryption)
}

func (o Options) lookup() (minio.BucketLookupType, error) {
	switch o.Addressing {
	case "", "auto":
		return minio.BucketLookupAuto, nil
	case "path":
		return minio.BucketLookupPath, nil
	case "virtual":
		return minio.BucketLookupDNS, nil
	}
	return 0, errors.New("the S3 addressing must be auto, path or virtual")
}

func (o Options) serverSide() (encrypt.ServerSide, error) {
	switch method, key, keyed := strings.Cut(o.Encryption, "="); {
	case o.Encryption == "":
		return nil, nil
	case o.Encryption == "AES256":
		return encrypt.NewSSE(), nil
	case method == "aws:kms" && keyed == (key != ""):
		return encrypt.NewSSEKMS(key, nil)
	}
	return nil, errors.New("the S3 encryption must be AES256, aws:kms or aws:kms=KEY")
}
