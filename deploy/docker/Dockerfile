# The container image of a Covey node, built from the directory that scripts/image assembles. It has no RUN instruction,
# so any builder can build it for any platform without emulation.
ARG BASE_IMAGE=eclipse-temurin:25-jre
FROM ${BASE_IMAGE}

LABEL org.opencontainers.image.title="Covey" \
      org.opencontainers.image.description="A clustered MQTT broker whose sessions survive the loss of any node." \
      org.opencontainers.image.licenses="Apache-2.0"

# An empty directory owned by the node's user. A new volume inherits this owner.
COPY --chown=10001:10001 data /data
# LICENSE, NOTICE, and the licences of the libraries.
COPY legal /opt/covey
COPY etc /etc/covey
COPY lib /opt/covey/lib
COPY bin /opt/covey/bin

ENV PATH=/opt/covey/bin:$PATH
# A numeric user id lets Kubernetes verify runAsNonRoot.
USER 10001:10001
WORKDIR /data
VOLUME /data
# MQTT, the management port, and the two cluster ports (Hazelcast and the event bus).
EXPOSE 1883 8080 5701 5702
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=15s --timeout=5s --start-period=60s --retries=3 \
  CMD ["covey", "health", "ready", "--config", "/etc/covey/covey.yaml"]
ENTRYPOINT ["covey"]
CMD ["start", "--config", "/etc/covey/covey.yaml"]
