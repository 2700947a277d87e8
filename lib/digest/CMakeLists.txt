cs_library(cs_digest
  SOURCES identify.c list.c pe_api.c signed_data.c signed_data_split.c sort.c timestamp.c unpack.c verify.c walk.c
          compare/compare.c compare/compare_files.c compare/compare_signed.c
          formats/armor.c formats/cab.c formats/cab_files.c formats/catalog.c formats/compound.c
          formats/compound_slack.c formats/detached.c formats/lzx.c formats/msi.c formats/msi_files.c formats/msix.c
          formats/msix_catalog.c formats/msix_order.c
          formats/msix_files.c formats/msix_signature.c formats/openpgp.c formats/pe.c formats/pe_list.c
          formats/pe_signature.c formats/script.c formats/zip.c formats/zip_content.c
          formats/zip_deflate64.c formats/zip_record.c
  DEPS cs_base
  PACKAGES PkgConfig::CRYPTO PkgConfig::ZLIB)
