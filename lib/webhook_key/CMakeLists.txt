cs_library(cs_webhook_key SOURCES webhook_key.c DEPS cs_base cs_crypto cs_mariadb cs_webhook_url)
