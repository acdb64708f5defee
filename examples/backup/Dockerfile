FROM node:26-slim
WORKDIR /app
COPY package*.json stalewatch-*.tgz ./
RUN npm ci --omit=dev
COPY *.ts *.mts ./
USER 65532
CMD ["node", "main.ts"]
