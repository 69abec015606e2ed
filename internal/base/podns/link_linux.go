package podns

import (
	"errors"
	"net"
	"os"

	"golang.org/x/sys/unix"
)

// A link connects a Pod and its helper. Each message is a status byte and a text, and may carry open files.
type link struct{ *net.UnixConn }

const (
	statusOK    = '+'
	statusError = '-'
	maxText     = 4096
	maxFiles    = 16
)

var errHelperGone = errors.New("the process has exited")

func newLink() (_ link, otherEnd *os.File, err error) {
	ends, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_SEQPACKET|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return link{}, nil, os.NewSyscallError("socketpair", err)
	}
	otherEnd = os.NewFile(uintptr(ends[1]), "link")
	l, err := openLink(ends[0])
	if err != nil {
		_ = otherEnd.Close()
	}
	return l, otherEnd, err
}

// openLink replaces a descriptor with one that no child inherits.
func openLink(descriptor int) (link, error) {
	file := os.NewFile(uintptr(descriptor), "link")
	defer file.Close()
	conn, err := net.FileConn(file)
	unixConn, _ := conn.(*net.UnixConn)
	return link{unixConn}, err
}

// send closes the files.
func (l link) send(text string, files []*os.File) error {
	defer closeAll(files)
	var descriptors []int
	for _, file := range files {
		descriptors = append(descriptors, int(file.Fd()))
	}
	_, _, err := l.WriteMsgUnix(append([]byte{statusOK}, text...), unix.UnixRights(descriptors...), nil)
	return err
}

// reply makes the other end's receive return the files, or the failure.
func (l link) reply(files []*os.File, failure error) error {
	if failure == nil {
		return l.send("", files)
	}
	_, err := l.Write(append([]byte{statusError}, failure.Error()...))
	return err
}

func (l link) receive() (text string, files []*os.File, err error) {
	message := make([]byte, maxText)
	control := make([]byte, unix.CmsgSpace(4*maxFiles))
	size, controlSize, flags, _, err := l.ReadMsgUnix(message, control)
	switch {
	case err != nil || size == 0:
		return "", nil, errHelperGone
	case message[0] == statusError:
		return "", nil, errors.New(string(message[1:size]))
	case flags&unix.MSG_CTRUNC != 0:
		return "", nil, os.NewSyscallError("recvmsg", unix.EMFILE)
	}
	parts, err := unix.ParseSocketControlMessage(control[:controlSize])
	if err != nil || len(parts) == 0 {
		return string(message[1:size]), nil, err
	}
	descriptors, err := unix.ParseUnixRights(&parts[0])
	for _, descriptor := range descriptors {
		files = append(files, os.NewFile(uintptr(descriptor), "received"))
	}
	return string(message[1:size]), files, err
}

func closeAll(files []*os.File) {
	for _, file := range files {
		_ = file.Close()
	}
}
