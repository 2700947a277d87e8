cs_library(cs_http SOURCES http.c unread_clients.c reply.c early.c tls.c peer.c DEPS cs_base PACKAGES PkgConfig::MICROHTTPD PkgConfig::GNUTLS)
