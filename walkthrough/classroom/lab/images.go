package lab

import (
	"fmt"

	"kuberow/internal/model/imagemodel"
)

func (l *Lab) checkImages() error {
	if err := l.Images.Validate(); err != nil {
		return fmt.Errorf("images: %w", err)
	}
	return nil
}

// imagesOf returns the descriptions of images with a student's names in them.
func (l *Lab) imagesOf(student string) (images imagemodel.Descriptions) {
	replace := l.attempt(student).names.Replace
	for _, d := range l.Images {
		paths := map[string]imagemodel.Response{}
		for path, r := range d.Paths {
			headers := map[string]string{}
			for name, value := range r.Headers {
				headers[name] = replace(value)
			}
			paths[replace(path)] = imagemodel.Response{Status: r.Status, Headers: headers, Body: replace(r.Body)}
		}
		d.Name = replace(d.Name)
		d.Paths = paths
		images = append(images, d)
	}
	return images
}
