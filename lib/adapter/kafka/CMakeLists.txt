cs_library(cs_kafka
  SOURCES acl.c admin.c alarm.c check.c cluster.c common.c consumer.c drained.c lost.c member.c producer.c liveness.c recover.c settings.c read_range.c tls.c
  DEPS cs_base
  PACKAGES PkgConfig::RDKAFKA PkgConfig::CRYPTO Threads::Threads)
