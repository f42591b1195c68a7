// An owning pointer to OpenSSL's context of a digest or signature (EVP_MD_CTX).
#pragma once

#include <memory>

struct evp_md_ctx_st;

namespace quorate::auth {

struct FreeDigestContext {
  void operator()(evp_md_ctx_st* context) const;
};
using DigestContext = std::unique_ptr<evp_md_ctx_st, FreeDigestContext>;

}  // namespace quorate::auth
