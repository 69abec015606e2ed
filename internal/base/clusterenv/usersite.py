# Lets Python import the user's own packages in a private home directory, but not change them.
import os
import site
import sys

_WRITE_FLAGS = os.O_WRONLY | os.O_RDWR


def share(packages, programs):
    # pip deletes a package's programs with it.
    protected = tuple(os.path.join(os.path.realpath(path), "") for path in (packages, programs))

    def reject_changes(event, args):
        if event == "os.rename":
            paths = args[:2]
        elif event in ("os.remove", "os.rmdir", "shutil.rmtree") or event == "open" and args[2] & _WRITE_FLAGS:
            paths = args[:1]
        else:
            return
        for path in paths:
            if isinstance(path, (str, bytes, os.PathLike)) and _resolve(path).startswith(protected):
                raise PermissionError(13, "Your own packages are read-only in kuberow's private home", path)

    if hasattr(sys, "addaudithook"):  # Python 3.8 and later
        sys.addaudithook(reject_changes)
    site.addsitedir(packages)


def _resolve(path):
    parent, name = os.path.split(os.fsdecode(path))
    return os.path.join(os.path.realpath(parent), name, "")
