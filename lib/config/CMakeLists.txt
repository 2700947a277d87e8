# The schema is compiled in: one file for the check, for editors, and for people.
add_custom_command(
  OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/artifact_xsd.h
  COMMAND sh -c "xxd -i artifact.xsd | sed 's/^unsigned/static const unsigned/' > ${CMAKE_CURRENT_BINARY_DIR}/artifact_xsd.h"
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
  DEPENDS artifact.xsd
  VERBATIM)
cs_library(cs_config
  SOURCES artifact/artifact.c artifact/attribute.c artifact/document.c artifact/inline.c artifact/pattern.c
          artifact/resolve.c artifact/schema.c
          ${CMAKE_CURRENT_BINARY_DIR}/artifact_xsd.h
  DEPS cs_base cs_casefold cs_model
  PACKAGES PkgConfig::XML2)
target_include_directories(cs_config PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
cs_library(cs_fields SOURCES fields.c DEPS cs_base cs_proto)
cs_library(cs_organization SOURCES organization.c print.c DEPS cs_base cs_config cs_fields cs_yaml)
cs_library(cs_certificate SOURCES certificate.c subject_change.c DEPS cs_base cs_codec cs_crypto cs_proto)
cs_library(cs_entity SOURCES entity.c DEPS cs_proto)
cs_library(cs_succession SOURCES revision_order.c DEPS cs_base cs_codec cs_crypto cs_proto)
cs_library(cs_build
  SOURCES api_token.c build.c build_certificates.c build_entity.c build_people.c build_projects.c build_trust.c
          build_webhooks.c export.c
  DEPS cs_base cs_codec cs_crypto cs_model cs_address cs_config cs_certificate cs_entity cs_fields cs_succession
       cs_proto)
cs_library(cs_webhook_url SOURCES webhook_url.c DEPS cs_base cs_codec cs_crypto cs_proto)
