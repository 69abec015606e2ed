# make image builds this from the files that make image-context puts in bin/image.
FROM scratch
COPY licenses /licenses
# The empty directories /data and /tmp. The image has no shell that could create them.
COPY --chown=65532:65532 writable /
COPY kuberow /usr/local/bin/kuberow
USER 65532:65532
ENV PATH=/usr/local/bin HOME=/tmp KUBEROW_DATA_DIR=/data
EXPOSE 6443
HEALTHCHECK --interval=5s --start-period=1m CMD ["kuberow", "kubectl", "get", "--raw=/readyz"]
ENTRYPOINT ["kuberow", "serve", "--container-runtime=simulated", "--bind-address=0.0.0.0"]
