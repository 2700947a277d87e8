cs_library(cs_s3
  SOURCES client.c credentials.c download.c list.c refusal.c request.c response.c sigv4.c upload.c
  DEPS cs_base cs_crypto cs_curl
  PACKAGES PkgConfig::XML2 Threads::Threads)
