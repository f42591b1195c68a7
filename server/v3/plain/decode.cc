#include "server/v3/plain/decode.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/json/gateway_error.h"
#include "common/json/writer.h"
#include "common/kube/decode.h"
#include "server/auth/errors.h"
#include "server/v3/plain/operation.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/services.h"

namespace quorate::v3::plain {
namespace {

using Share = http::ResponseBudget::Share;

// A crafted value takes a hundred times its size. These limits keep it below half of the budget.
kube::Options within_budget(kube::Options options, const Services& services) {
  const std::size_t budget = services.budget.bytes_max();
  options.nodes_max = std::clamp<std::size_t>(budget / 1024, 10'000, kube::kNodesMax);
  options.document_bytes_max =
      std::clamp<std::size_t>(budget / 8, 1 << 20, kube::kDocumentBytesMax);
  return options;
}

// Runs `decode` on the other thread. A text that outgrows its share is kept only if it fits into
// the budget, because a small value can have a document of many megabytes.
void run_decoder(Services& services, net::Holder& holder, Share share, std::size_t share_bytes,
                 Callback<Result<std::string>()> decode, Callback<void(Result<std::string>)> done) {
  services.long_texts.run(
      std::move(decode), [&services, &holder, share = std::move(share), share_bytes,
                          done = std::move(done)](Result<std::string> text) mutable {
        share = {};
        const bool has_outgrown = text && text->size() > std::max(share_bytes, net::kSmallBytes);
        if (has_outgrown && !services.budget.take(holder, text->size())) {
          return done(etcd_error::kTooManyRequests());
        }
        done(std::move(text));
      });
}

// {"yaml":"...","warnings":["..."]}, {"problem":"..."}, or {} for any other value.
std::string description_of(std::string_view value, const kube::Options& options) {
  const auto document = kube::decode(value, options);
  json::Object description;
  if (document) {
    description.add("yaml", document->text).add("warnings", document->warnings);
  } else if (document.error().code != Code::invalid_argument) {
    description.add("problem", document.error().message);
  }
  return description.text();
}

// Decodes the request's body for the console. A read under /kv/ would not do: a browser cannot
// spell every key, may be refused there, and also shows values that are not stored yet.
class BodyDecoding final : public Operation {
 public:
  using Operation::Operation;

 private:
  // No key is read, so any user may ask.
  void start() override {
    if (services().replica.access().is_on()) {
      const auto who = caller_of(services(), caller_);
      if (!who) return report(who.error());
      if (who->is_nobody()) return report(etcd_error::kUserEmpty());
    }
    net::Holder& holder = response_.exchange()->holder();
    const std::size_t bytes = decoding_bytes(body_.size());
    if (auto share = services().budget.take(holder, bytes)) return decode(*std::move(share));
    place_ = services().budget.wait(
        holder, bytes, [this](Share share) { decode(std::move(share)); },
        [this] { report(etcd_error::kTooManyRequests()); });
  }

  // As the gateway does. A challenge would make the browser ask for a password.
  void report(const Error& error) override {
    const net::ResponderPtr self{this};
    response_.send(http_status_of(error.code), {kJsonType}, gateway_error_body(error));
  }

  void decode(Share share) {
    if (!response_.exchange()->is_open()) return;
    const std::size_t bytes = decoding_bytes(body_.size());
    const auto options = within_budget({.shows_managed_fields = request_.shows_managed_fields,
                                        .is_for_diff = request_.is_for_diff},
                                       services());
    run_decoder(
        services(), response_.exchange()->holder(), std::move(share), bytes,
        [value = std::move(body_), options]() -> Result<std::string> {
          return description_of(value, options);
        },
        [self = boost::intrusive_ptr<BodyDecoding>{this}](Result<std::string> text) {
          if (!text) return self->report(text.error());
          self->response_.send(200, {kJsonType}, *std::move(text));
        });
  }

  std::unique_ptr<http::ResponseBudget::Place> place_;
};

}  // namespace

bool may_be_object(std::string_view value) {
  return kube::is_binary(value) || value.starts_with('{');
}

// The value is in memory already, so it does not wait. Its charge makes the next reads wait.
void decode_as_json(Services& services, net::Holder& holder, std::string value,
                    std::int64_t mod_revision, Callback<void(Result<Decoded>)> done) {
  const std::size_t bytes = decoding_bytes(value.size());
  // The other thread fills it in, and the main thread reads it afterwards.
  const auto decoded = std::make_shared<Decoded>();
  const auto options =
      within_budget({.format = kube::Format::json, .resource_version = mod_revision}, services);
  run_decoder(
      services, holder, services.budget.charge(bytes), bytes,
      [decoded, value = std::move(value), options]() mutable -> Result<std::string> {
        auto document = kube::decode(value, options);
        if (!document && document.error().code == Code::invalid_argument) return std::move(value);
        if (!document) return document.error();
        decoded->is_object = true;
        decoded->warnings = std::move(document->warnings);
        return std::move(document->text);
      },
      [decoded, done = std::move(done)](Result<std::string> text) mutable {
        if (!text) return done(text.error());
        decoded->text = *std::move(text);
        done(std::move(*decoded));
      });
}

net::ResponderPtr open_body_decoding(Accepted&& accepted) {
  return new BodyDecoding{std::move(accepted)};
}

}  // namespace quorate::v3::plain
