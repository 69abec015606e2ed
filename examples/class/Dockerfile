# An image for kuberow class serve with the tools of the CKAD and CKA exams. The hub adds kuberow and kubectl.
#
#   docker build -t class-tools examples/class
#   kuberow class serve --image class-tools
FROM alpine:3.22
RUN apk add --no-cache bash vim jq helm diffutils
ENV EDITOR=vim
