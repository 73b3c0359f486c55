package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// archive returns the files as a .tar.gz with one folder.
func (t tree) archive(folder string, modified time.Time) ([]byte, error) {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, name := range t.names() {
		if err := w.WriteHeader(&tar.Header{Name: folder + "/" + name, Mode: int64(t.mode(name)), Size: int64(len(t[name])), ModTime: modified}); err != nil {
			return nil, err
		}
		if _, err := w.Write(t[name]); err != nil {
			return nil, err
		}
	}
	err := w.Close()
	return compress(out.Bytes()), err
}

// compress cannot fail: the level is valid, and it writes to memory.
func compress(content []byte) []byte {
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestCompression)
	_, _ = w.Write(content)
	_ = w.Close()
	return out.Bytes()
}

// packDebian makes the package from the files of a target and those in deb/.
func (r *release) packDebian(files tree, arch string) error {
	root := debianLayout(files)
	if err := root.read("scripts/dist/deb", "."); err != nil {
		return err
	}
	version := strings.Replace(r.version, "-", "~", 1) // 1.0.0~rc.1 sorts before 1.0.0
	root["usr/"+docDir+"/changelog.gz"] = compress(fmt.Appendf(nil, "nexus (%s) stable; urgency=medium\n\n  * Built from commit %s.\n\n -- %s  %s\n",
		version, r.revision, r.maintainer, r.time.Format(time.RFC1123Z)))
	kibibytes := 0
	for _, name := range root.names() {
		switch kibibytes += len(root[name])>>10 + 1; {
		case strings.HasPrefix(name, "etc/"):
			root["DEBIAN/conffiles"] = fmt.Appendf(root["DEBIAN/conffiles"], "/%s\n", name)
		case path.Dir(name) != "DEBIAN":
			root["DEBIAN/md5sums"] = fmt.Appendf(root["DEBIAN/md5sums"], "%x  %s\n", md5.Sum(root[name]), name)
		}
	}
	root["DEBIAN/control"] = fmt.Appendf(root["DEBIAN/control"], "Version: %s\nArchitecture: %s\nMaintainer: %s\nInstalled-Size: %d\n",
		version, arch, r.maintainer, kibibytes)
	dir, name := filepath.Join(r.work, "deb-"+arch), fmt.Sprintf("nexus_%s_%s.deb", version, arch)
	if err := root.write(dir); err != nil {
		return err
	}
	r.made = append(r.made, name)
	_, err := run([]string{fmt.Sprint("SOURCE_DATE_EPOCH=", r.time.Unix())}, "dpkg-deb", "--root-owner-group", "-Zxz", "-z2", "--build", dir, filepath.Join(r.out, name))
	return err
}

// debianLayout puts files where Debian's policy wants them.
func debianLayout(files tree) tree {
	root := tree{}
	for name, content := range files {
		switch {
		case path.Dir(name) == manDir:
			root["usr/"+name+".gz"] = compress(content)
		case name == completionFiles["zsh"]:
			root["usr/share/zsh/vendor-completions/_nexus"] = content
		case name != docDir+"/LICENSE": // the file copyright refers to Debian's copy
			root["usr/"+name] = content
		}
	}
	return root
}
