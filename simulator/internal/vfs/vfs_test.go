package vfs

import (
	"errors"
	"io/fs"
	"reflect"
	"strconv"
	"testing"
	"time"
)

func mounted(root *Volume, more ...Mount) *FS {
	return New(User{}, func() time.Time { return time.Time{} }, append(more, Mount{Path: "/", Volume: root})...)
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("got error %v, want %v", got, want)
	}
}

func wantContent(t *testing.T, f *FS, name, want string) {
	t.Helper()
	if got, err := f.ReadFile(name); err != nil || string(got) != want {
		t.Fatalf("%s: got %q, %v, want %q", name, got, err, want)
	}
}

func overwriteStart(t *testing.T, f *FS, name, text string) {
	t.Helper()
	file, err := f.Open(name, Write, 0)
	wantError(t, err, nil)
	defer file.Close()
	_, err = file.Write([]byte(text))
	wantError(t, err, nil)
}

func TestOverlayLeavesTheImageUnchanged(t *testing.T) {
	image := NewImage(Entry{Path: "etc/a", Data: []byte("one")}, Entry{Path: "etc/b"})
	f := mounted(image.Overlay(1<<20, nil))
	wantError(t, f.Rename("/etc", "/new"), nil)
	wantError(t, f.Remove("/new/b"), nil)
	overwriteStart(t, f, "/new/a", "X")
	wantContent(t, f, "/new/a", "Xne")

	layer := image.Overlay(1<<20, nil)
	wantContent(t, mounted(layer), "/etc/a", "one")
	wantContent(t, mounted(layer), "/etc/b", "")
	if layer.Size() != 0 {
		t.Errorf("reading copied %d bytes", layer.Size())
	}
}

func TestMounts(t *testing.T) {
	image := NewImage(
		Entry{Path: "run", Mode: fs.ModeDir}, Entry{Path: "var/run", Mode: fs.ModeSymlink, Data: []byte("../run")})
	secret := NewImage(Entry{Path: "key", Data: []byte("old")})
	data := NewVolume(1<<20, nil)
	f := mounted(image.Overlay(1<<20, nil),
		Mount{Path: "/var/run/a/b/", Volume: secret, ReadOnly: true},
		Mount{Path: "/single", Volume: secret, SubPath: "key"},
		Mount{Path: "/data", Volume: data, SubPath: "x/y"})
	wantContent(t, f, "/single", "old")
	secret.Replace(Entry{Path: "key", Data: []byte("new")})
	wantContent(t, f, "/run/a/b/key", "new")
	wantError(t, f.WriteFile("/run/a/b/key", nil, 0), ErrReadOnly)
	wantError(t, f.Remove("/data"), ErrBusy)
	wantError(t, f.WriteFile("/../data/f", []byte("kept"), 0), nil)
	wantError(t, f.Rename("/data/f", "/f"), ErrCrossDevice)
	wantContent(t, mounted(data), "/x/y/f", "kept")
}

func TestPermissions(t *testing.T) {
	v := NewVolume(1<<20, nil)
	v.Put(Entry{Path: "group", Mode: fs.ModeDir | fs.ModeSetgid | fs.ModeSticky | 0o770, GID: 9})
	v.Put(Entry{Path: "group/root"})
	member := mounted(v).As(User{UID: 1, GID: 1, Groups: []int{9}})
	wantError(t, member.WriteFile("/group/f", nil, 0o644), nil)
	wantError(t, member.Remove("/group/root"), ErrNotPermitted)
	wantError(t, member.As(User{UID: 2}).Access("/group/f", MayRead), ErrAccess)
	if info, err := member.Stat("/group/f"); err != nil || info.GID != 9 {
		t.Errorf("got group %d, %v, want the directory's", info.GID, err)
	}
}

func TestSharedQuotaCountsRemovedFilesUntilClosed(t *testing.T) {
	shared := &Quota{Limit: 10_000}
	data := make([]byte, 6000)
	a := NewVolume(1<<20, shared)
	b := NewVolume(1<<20, shared)
	wantError(t, mounted(a).WriteFile("/f", data, 0), nil)
	file, err := mounted(a).Open("/f", Read, 0)
	wantError(t, err, nil)
	wantError(t, mounted(a).Remove("/f"), nil)
	wantError(t, mounted(b).WriteFile("/f", data, 0), ErrNoSpace)
	file.Close()
	wantError(t, mounted(b).WriteFile("/f", data, 0), nil)
	a.Release()
	b.Release()
	if shared.Used() != 0 {
		t.Errorf("%d bytes remain charged", shared.Used())
	}
}

func TestEntriesAreASnapshot(t *testing.T) {
	v := NewVolume(1<<20, nil)
	changed := false
	wantError(t, mounted(v).WriteFile("/f", []byte("one"), 0o640), nil)
	entries := v.Entries()
	v.OnChange = func() { changed = true }
	overwriteStart(t, mounted(v), "/f", "two")
	restored := NewImage(entries...)
	wantContent(t, mounted(restored), "/f", "one")
	if !changed || !reflect.DeepEqual(restored.Entries(), entries) {
		t.Errorf("change reported: %v; restored %v from %v", changed, restored.Entries(), entries)
	}
}

func TestLazyFileIsProducedOnEachOpen(t *testing.T) {
	calls := 0
	f := mounted(NewImage(Entry{Path: "token", Lazy: func() ([]byte, error) {
		calls++
		return []byte(strconv.Itoa(calls)), nil
	}}))
	wantContent(t, f, "/token", "1")
	wantContent(t, f, "/token", "2")
}

func TestHardLinksCountAsCopies(t *testing.T) {
	v := NewVolume(10_000, nil)
	f := mounted(v)
	wantError(t, f.WriteFile("/a", make([]byte, 4000), 0o644), nil)
	size := v.Size()
	wantError(t, f.Link("/a", "/b"), nil)
	wantError(t, f.Link("/a", "/c"), ErrNoSpace)
	wantError(t, f.WriteFile("/b", make([]byte, 6000), 0o644), ErrNoSpace)
	wantError(t, f.WriteFile("/b", make([]byte, 4000), 0o644), nil)
	wantError(t, f.Remove("/a"), nil)
	if v.Size() != size {
		t.Errorf("with one name left, the size is %d, want %d", v.Size(), size)
	}
}
