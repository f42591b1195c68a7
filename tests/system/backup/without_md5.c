// OpenSSL refuses to compute MD5, as it does in FIPS mode.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stddef.h>

typedef int Digest(const void*, size_t, unsigned char*, unsigned*, const void*, void*);

int EVP_Digest(const void* bytes, size_t size, unsigned char* out, unsigned* out_size,
               const void* type, void* engine) {
  const void* (*md5)(void) = dlsym(RTLD_NEXT, "EVP_md5");
  Digest* digest = dlsym(RTLD_NEXT, "EVP_Digest");
  return type == md5() ? 0 : digest(bytes, size, out, out_size, type, engine);
}
