# Lets Python import the user's own packages in a private home directory, but not change them.
import os
import site
import sys

_CHANGES = ("os.mkdir", "os.remove", "os.rmdir", "shutil.rmtree")
_WRITE_FLAGS = os.O_WRONLY | os.O_RDWR


def share(packages):
    base = os.path.realpath(os.path.join(packages, "..", "..", ".."))
    # pip deletes a package's programs with it, after it has moved them to a new directory in the base.
    protected = tuple(os.path.join(os.path.realpath(path), "") for path in (packages, base + "/lib", base + "/bin"))

    def reject_changes(event, args):
        if event == "os.rename":
            paths = args[:2]
        elif event in _CHANGES or event == "open" and args[2] & _WRITE_FLAGS:
            paths = args[:1]
        else:
            return
        for path in paths:
            if isinstance(path, int):
                continue
            parent, name = os.path.split(os.fsdecode(path))
            parent = os.path.realpath(parent)
            if os.path.join(parent, name, "").startswith(protected) or event == "os.mkdir" and parent == base:
                raise PermissionError(13, "Your own packages are read-only in kuberow's private home", path)

    if hasattr(sys, "addaudithook"):  # Python 3.8 and later
        sys.addaudithook(reject_changes)
    site.addsitedir(packages)
