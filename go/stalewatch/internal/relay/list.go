// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"io"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"stalewatch.dev/go/stalewatch/internal/apiserver"
	"stalewatch.dev/go/stalewatch/internal/frames"
)

// listBody passes a list on while the relay reads it, so that a large one isn't held in memory twice.
type listBody struct {
	*io.PipeReader
	writer *io.PipeWriter
	// err is what has ended the API server's response, unless that is complete.
	err error
}

type listBodyKey struct{}

func (r *relay) list(sent *exchange, options metav1.ListOptions) (*http.Response, error) {
	// The source would refuse the list to make client-go drop the version, but a program may always set one.
	if _, isPending := r.informer.Progress.LastRelist(); isPending {
		options.ResourceVersion, options.ResourceVersionMatch = "", ""
	}
	body := &listBody{}
	body.PipeReader, body.writer = io.Pipe()
	ctx := context.WithValue(sent.start(), listBodyKey{}, body)
	ended := make(chan struct{})
	go func() {
		_, err := r.informer.Source.List(ctx, options)
		r.mu.Lock()
		r.awaitsReaction = err == nil && r.requests == sent.number
		r.mu.Unlock()
		r.end(sent.number, dormantAfter)
		close(ended)
		// The reflector only goes on when the body ends, so all of the above comes before its next request.
		_ = body.writer.CloseWithError(body.err)
	}()
	found := <-sent.answers
	if found.err != nil || found.response.StatusCode != http.StatusOK {
		<-ended
		return r.fail(sent, found)
	}
	return found.response, nil
}

// ListWithContext returns a page with at most one object, which is all that the source looks at.
func (r *relay) ListWithContext(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
	sent, body := ctx.Value(exchangeKey{}).(*exchange), ctx.Value(listBodyKey{}).(*listBody)
	response, err := sent.send(ctx, options)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	if options.Continue == "" {
		r.mirror.BeginList()
	}
	passed := *response
	passed.Body = body
	sent.answers <- answered{response: &passed}

	read := apiserver.DecodeVersionList
	if isProtobuf(response) {
		read = frames.DecodeProtobufList
	}
	copied := &stickyReader{next: io.TeeReader(response.Body, body.writer)}
	page, err := read(copied)
	// client-go gets the whole response, even if we can't make sense of it.
	if _, body.err = io.Copy(io.Discard, copied); body.err != nil {
		return nil, apiserver.ErrorIn(sent.request, nil, body.err)
	}
	if err != nil {
		r.mirror.BeginList()
		return nil, err
	}
	sample := &metav1.PartialObjectMetadataList{ListMeta: page.ListMeta}
	for key, version := range page.Objects {
		sample.Items = []metav1.PartialObjectMetadata{{ObjectMeta: *mirrored(key, version)}}
		break
	}
	r.mirror.addPage(page)
	return sample, nil
}

// stickyReader repeats its first error, so that a response that breaks off can't end like a complete one.
type stickyReader struct {
	next io.Reader
	err  error
}

func (s *stickyReader) Read(buffer []byte) (count int, err error) {
	if s.err == nil {
		count, s.err = s.next.Read(buffer)
	}
	return count, s.err
}
