package sqlshell

import (
	"context"

	"kuberow/walkthrough/internal/sqlquery"
)

const (
	// maxBuffered is about how many bytes of a result are kept. A longer table is printed as several.
	maxBuffered = 4 << 20
	// cellOverhead is what a value takes in memory, apart from its text.
	cellOverhead = 32
)

// stream runs a SELECT. It prints a long result in parts, and returns the last part.
func (s *Shell) stream(ctx context.Context, statement string) (r result, err error) {
	size := 0
	err = sqlquery.Stream(ctx, s.file.Conn, statement, &r.columns, func(row []any) error {
		if size > maxBuffered {
			part := r
			part.hasMore = true
			if err := s.print(ctx, part, s.Width); err != nil {
				return err
			}
			r.rows = nil
			r.isContinued = true
			size = 0
		}
		r.rows = append(r.rows, row)
		for _, value := range row {
			size += cellOverhead
			switch value := value.(type) {
			case string:
				size += len(value)
			case []byte:
				size += len(value)
			}
		}
		return nil
	})
	return r, err
}
