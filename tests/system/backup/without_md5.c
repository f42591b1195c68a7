// OpenSSL refuses MD5, as it does in FIPS mode.
#include <stddef.h>

const void* EVP_md5(void) {
  return NULL;
}
