cs_library(cs_digest
  SOURCES apart.c list.c walk.c sort.c formats/cab.c formats/catalog.c formats/pe.c formats/pe_list.c formats/zip.c formats/zip_content.c unpack.c verify.c signed.c stamp.c formats/pe_signature.c formats/beside.c formats/openpgp.c formats/armor.c compare/compare.c compare/compare_signed.c compare/compare_inside.c one.c formats/script.c formats/msix.c formats/msix_inside.c formats/msix_signature.c formats/cab_inside.c formats/lzx.c formats/compound.c formats/msi.c formats/unused.c formats/msi_inside.c
  DEPS cs_base
  PACKAGES PkgConfig::CRYPTO PkgConfig::ZLIB)
