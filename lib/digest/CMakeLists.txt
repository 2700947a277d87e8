cs_library(cs_digest
  SOURCES signed_data_split.c list.c walk.c sort.c formats/cab.c formats/catalog.c formats/pe.c formats/pe_list.c formats/zip.c formats/zip_content.c unpack.c verify.c signed_data.c timestamp.c formats/pe_signature.c formats/detached.c formats/openpgp.c formats/armor.c compare/compare.c compare/compare_signed.c compare/compare_files.c pe_api.c formats/script.c formats/msix.c formats/msix_files.c formats/msix_signature.c formats/cab_files.c formats/lzx.c formats/compound.c formats/msi.c formats/compound_slack.c formats/msi_files.c
  DEPS cs_base
  PACKAGES PkgConfig::CRYPTO PkgConfig::ZLIB)
