# The image of Samsa, for linux/amd64 and linux/arm64. See docs/operate/docker.md.

# Debian with Node 26 and npm.
ARG BASE=node:26-bookworm-slim

# Our code is the same for each architecture, so this stage runs without emulation.
FROM --platform=$BUILDPLATFORM $BASE AS build
WORKDIR /src
COPY .npmrc package*.json tsconfig*.json LICENSE README.md ./
COPY packages packages
COPY scripts scripts
RUN --mount=type=cache,target=/root/.npm \
    npm ci --ignore-scripts --prefer-offline \
    && node scripts/image-project.ts /opt/samsa \
    && rm -r node_modules
WORKDIR /opt/samsa
ARG TARGETARCH
RUN --mount=type=cache,target=/root/.npm \
    npm install --ignore-scripts --prefer-offline --cpu="$(echo "$TARGETARCH" | sed s/amd64/x64/)" \
    && rm -r tarballs

FROM $BASE
# Faster checksums and compression, Kerberos, and the programs that health checks use.
RUN apt-get update \
    && apt-get install -y --no-install-recommends \
        libisal2 libdeflate0 liblz4-1 libsnappy1v5 libzstd1 libgssapi-krb5-2 \
        ca-certificates curl netcat-openbsd procps \
    && rm -r /var/lib/apt/lists/*
COPY --from=build /opt/samsa /opt/samsa
COPY deploy/image /opt/samsa/image
RUN bash /opt/samsa/image/install

LABEL org.opencontainers.image.title="Samsa" \
      org.opencontainers.image.description="Apache Kafka's platform in TypeScript" \
      org.opencontainers.image.licenses="Apache-2.0"
ENV HOME=/var/lib/samsa NODE_ENV=production SAMSA_IN_IMAGE=true
# As in the images of Apache Kafka and Confluent, so that their volumes stay writable.
USER 1000:1000
VOLUME /var/lib/kafka/data
EXPOSE 9092
HEALTHCHECK --interval=5s --timeout=5s --start-period=5m CMD ["/opt/samsa/image/health"]
ENTRYPOINT []
# The same script as /etc/kafka/docker/run, which a volume at /etc/kafka would hide.
CMD ["/etc/confluent/docker/run"]
