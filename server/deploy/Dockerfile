# docker build -t parley -f server/deploy/Dockerfile .
FROM golang:1.27 AS build
WORKDIR /parley
COPY . .
RUN make need-font build RELEASE=1 && mkdir /data

FROM scratch
COPY --from=build /parley/bin/parley /parley
# The server draws the previews of Chinese links with this font. Its license goes with it.
COPY --from=build /usr/share/fonts/opentype/noto/NotoSansCJK-*.ttc /usr/share/doc/fonts-noto-cjk/copyright /usr/share/fonts/
COPY --from=build --chown=65534:65534 /data /data
USER 65534:65534
ENV PARLEY_ADDR=0.0.0.0:8080 PARLEY_DATA=/data GOMEMLIMIT=1GiB
VOLUME /data
EXPOSE 8080
ENTRYPOINT ["/parley"]
