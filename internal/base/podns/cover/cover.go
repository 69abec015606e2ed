// Package cover is the helper process of podns.Cover: it makes one mount, and then becomes the command.
//
// It runs before every command of a recording. Go initializes a package once its imports are ready, so this one must
// import little more than os. It then takes over before hundreds of other packages have been initialized.
package cover

// Name is the helper's first argument. It is followed by the source, the target, and the command's path and arguments.
const Name = "kuberow-cover"
