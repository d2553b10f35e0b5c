# CONDA_IMAGE is any Debian image that has micromamba and runs as root. The first stage makes the default one.
ARG CONDA_IMAGE
FROM ${CONDA_IMAGE:-mambaorg/micromamba:2} AS conda
USER root
ENTRYPOINT []

FROM ${CONDA_IMAGE:-conda}
ENV PATH=/opt/env/bin:/app/node_modules/.bin:$PATH NODE_EXTRA_CA_CERTS=$MAMBA_SSL_VERIFY
WORKDIR /app
RUN micromamba create -q -y -p /opt/env -c conda-forge nodejs=24 && micromamba clean -q -y -a -f
RUN npm install --no-audit --no-fund --ignore-scripts --legacy-peer-deps n8n@2.40.7 && rm -rf /root/.npm && find node_modules \( -name '*.map' -o -name '*.d.ts' -o -name '*.d.cts' -o -name '*.d.mts' \) -type f -delete
