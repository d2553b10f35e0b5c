# DEBIAN_IMAGE is any Debian 13 image.
ARG DEBIAN_IMAGE=debian:trixie-slim
FROM ${DEBIAN_IMAGE}
RUN apt-get update -q && nice apt-get install -qy --no-install-recommends dbconfig-no-thanks miniflux postgresql busybox && apt-get clean
RUN echo 'host all all all trust' > /etc/postgresql/17/main/pg_hba.conf && pg_conftool set listen_addresses '*'
COPY news.xml /feeds/
# The test account is in the image, so that a bundle runs without further settings.
RUN echo example > /etc/test-admin
