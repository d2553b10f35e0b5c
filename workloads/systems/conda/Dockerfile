# An image with the conda-forge packages in PACKAGES. CONDA_IMAGE is any Debian image that has micromamba.
ARG CONDA_IMAGE=mambaorg/micromamba:2
FROM ${CONDA_IMAGE}
USER root
ARG PACKAGES
RUN micromamba create -q -y -p /opt/env -c conda-forge ${PACKAGES} && micromamba clean -q -y -a -f \
    && useradd -m -d /data app
ENV PATH=/opt/env/bin:$PATH HOME=/data USER=app PYTHONUNBUFFERED=1
USER app
WORKDIR /data
ENTRYPOINT []
