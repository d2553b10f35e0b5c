FROM node:22-bookworm-slim
COPY store.mjs /
