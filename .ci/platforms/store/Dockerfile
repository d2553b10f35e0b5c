FROM node:26-bookworm-slim
COPY store.mjs /
