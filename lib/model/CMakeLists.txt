cs_library(cs_model SOURCES activity.c assurance.c build_event.c directive.c factors.c file_format.c ids.c roles.c DEPS cs_base cs_crypto)
# A library of its own: only who takes or mails to addresses links the tables of international names.
cs_library(cs_address SOURCES address.c DEPS cs_base PACKAGES PkgConfig::IDN2)
