# The image of every command. In a checkout or the package: docker build -f deploy/Dockerfile -t ledgerline .
# BASE is any image with Node.js >= 20.19 and glibc. It needs no shell. It needs npm and a network only if the build
# context has no node_modules, which is the default, because .dockerignore excludes it.
ARG BASE=node:26-slim

FROM ${BASE} AS build
WORKDIR /src
COPY . .
# Installs missing dependencies, compiles, and collects the runtime files in /image.
RUN ["node", "deploy/build-image.mjs", "/image"]

FROM ${BASE}
COPY --from=build /image/app /app
COPY --from=build /image/bin /usr/local/bin
COPY --from=build /image/etc /etc/ledgerline
# Empty directories with the right owner, which a new volume inherits.
COPY --from=build --chown=1000:1000 /image/data /var/lib/ledgerline
COPY --from=build --chown=1000:1000 /image/data /etc/ledgerline/certs
# An empty tokens file, so that a gateway can start before its first token is created.
COPY --from=build --chown=1000:1000 /image/gateway /etc/ledgerline/gateway
ENV NODE_ENV=production
USER 1000:1000
VOLUME /var/lib/ledgerline
# 7400 for a gateway, 7401 for the clients of a node, 7501 for the other nodes.
EXPOSE 7400 7401 7501
STOPSIGNAL SIGTERM
# A liveness check only. Some orchestrators kill unhealthy containers, and a node must not be killed because its peers
# are down. compose.yaml uses a readiness check instead. With TLS, this check needs no certificate.
# In the container of a gateway or a feed, the script requests /livez instead.
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
  CMD ["node", "/app/health-check.mjs", "health", "--check", "liveness", "--url", "ledgerline://127.0.0.1:7401", "--timeout", "4s"]
ENTRYPOINT ["node", "/app/build/bin/ledgerline.js"]
CMD ["serve", "--config", "/etc/ledgerline/node.yaml"]
