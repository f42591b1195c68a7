#include "common/s3/client.h"

#include <algorithm>
#include <charconv>
#include <set>

namespace quorate::s3 {
namespace {

Status status_of(const Result<http::Response>& response) {
  return response ? Status{} : response.error();
}

Status unless_missing(const Result<http::Response>& response) {
  return response || response.error().code == Code::not_found ? Status{} : response.error();
}

Error repeated_page() {
  return {Code::failed_precondition, "the object storage repeats a page of its listing"};
}

// Joins the responses to the attempts at one object.
class Download {
 public:
  [[nodiscard]] std::uint64_t done() const { return done_; }
  [[nodiscard]] bool lacks_bytes() const { return done_ < whole_; }

  // Call before each attempt.
  void ask_for_rest(Request& request) {
    position_.reset();
    if (done_ > 0) request.headers["range"] = "bytes=" + std::to_string(done_) + '-';
  }

  Status add(const http::ResponseHead& head, std::string_view chunk,
             FunctionRef<Status(std::string_view, std::uint64_t)> take) {
    if (!position_) position_ = start_of(head);
    if (!position_) {
      return Error{Code::aborted, "the download was interrupted and cannot resume; try again"};
    }
    const std::uint64_t repeated = std::min<std::uint64_t>(done_ - *position_, chunk.size());
    *position_ += chunk.size();
    chunk.remove_prefix(repeated);
    done_ += chunk.size();
    return chunk.empty() ? Status{} : take(chunk, whole_);
  }

 private:
  // The offset of the response in the object. Nothing unless it is the same object as before.
  std::optional<std::uint64_t> start_of(const http::ResponseHead& head) {
    if (done_ == 0) {
      const std::string_view length = head.find("content-length");
      std::from_chars(length.data(), length.data() + length.size(), whole_);
      tag_ = head.find("etag");
    } else if (tag_.empty() || head.find("etag") != tag_) {
      return std::nullopt;
    }
    if (head.status != 206) return 0;  // a server may ignore the range (RFC 9110 §14.2)
    // Without the range, only the length shows that the response has all the rest.
    const std::string_view range = head.find("content-range");
    const bool is_rest = range.empty() ? lacks_bytes() && head.find("content-length") ==
                                                              std::to_string(whole_ - done_)
                                       : range.starts_with("bytes " + std::to_string(done_) + '-');
    return is_rest ? std::optional{done_} : std::nullopt;
  }

  std::uint64_t done_ = 0;
  std::uint64_t whole_ = 0;  // 0 if the store does not tell
  std::string tag_;
  std::optional<std::uint64_t> position_;  // of the current response's next byte
};

}  // namespace

// A lock forbids overwriting, so it refuses the repetition of a request whose response was lost.
Status Client::put(const std::string& key, std::string_view bytes) {
  const auto sent =
      transport_.send({.method = "PUT", .key = key, .body = bytes, .creates_object = true});
  const bool is_denied = !sent && sent.error().code == Code::permission_denied;
  return is_denied && holds(key, md5_hex(bytes)) ? Status{} : status_of(sent);
}

Status Client::get(const std::string& key,
                   FunctionRef<Status(std::string_view, std::uint64_t)> take) {
  Download download;
  Status taken;
  Request request{.method = "GET", .key = key};
  request.take = [&](const http::ResponseHead& head, std::string_view chunk) {
    return taken = download.add(head, chunk, take);
  };
  request.check = [&](const http::Response&) {
    return download.lacks_bytes() ? Error{Code::unavailable, "the download is truncated"}
                                  : Status{};
  };
  // A large object may break off many times, so progress earns new attempts.
  for (;;) {
    const std::uint64_t before = download.done();
    download.ask_for_rest(request);
    const auto got = transport_.send(request, [&](Request& next) { download.ask_for_rest(next); });
    if (got || !taken || got.error().code != Code::unavailable || download.done() == before) {
      return status_of(got);
    }
  }
}

Status Client::remove(const std::string& key) {
  const auto removed = transport_.send({.method = "DELETE", .key = key});
  // With suspended versioning, the marker has the version "null" and replaces the object.
  if (removed && removed->head.find("x-amz-delete-marker") == "true" &&
      removed->head.find("x-amz-version-id") != "null") {
    has_left_versions_ = true;
  }
  return unless_missing(removed);
}

Status Client::list(const ListQuery& query, FunctionRef<bool(Page)> take) {
  Fields fields{{"list-type", "2"}, {"prefix", query.prefix}};
  if (!query.after.empty()) fields["start-after"] = query.after;
  if (query.is_shallow) fields["delimiter"] = "/";
  for (std::set<std::string> tokens;;) {
    Result<Page> page = Page{};
    const auto parse = [&](const http::Response& response) {
      page = parse_page(response);
      return page ? Status{} : page.error();
    };
    const auto response = transport_.send({.method = "GET", .query = fields, .check = parse});
    if (!response) return response.error();
    // `rclone serve s3` ignores start-after unless an object has that key.
    std::erase_if(page->objects, [&](const Object& each) {
      return !query.after.empty() && each.key <= query.after;
    });
    const std::string next = page->next;
    const bool is_empty = page->objects.empty() && page->folders.empty();
    if ((!is_empty && !take(std::move(*page))) || next.empty()) return {};
    if (!tokens.insert(next).second) return repeated_page();
    fields["continuation-token"] = next;
    fields.erase("start-after");  // S3Proxy refuses it beside a token
  }
}

// This takes a listing, because the server's credentials need not allow reading.
bool Client::holds(const std::string& key, const std::string& tag) {
  bool is_there = false;
  (void)list({.prefix = key}, [&](const Page& page) {
    is_there = !tag.empty() && std::ranges::any_of(page.objects, [&](const Object& object) {
      return object.key == key && object.tag == tag;
    });
    return false;
  });
  return is_there;
}

Result<bool> Client::is_folder(const Location& location) {
  bool has_objects = false;
  const Status listed = list({.prefix = location.prefix(), .is_shallow = true}, [&](const Page&) {
    has_objects = true;
    return false;
  });
  if (!listed && listed.error().code != Code::permission_denied) return listed.error();
  return has_objects || location.key.empty();
}

Status Client::abort_unfinished(const std::string& prefix,
                                FunctionRef<bool(const std::string&)> is_stale) {
  Fields fields{{"prefix", prefix}, {"uploads", ""}};
  for (std::set<std::string> markers;;) {
    Result<UnfinishedPage> page = UnfinishedPage{};
    const auto parse = [&](const http::Response& response) {
      page = parse_unfinished(response.body);
      return page ? Status{} : page.error();
    };
    const auto response = transport_.send({.method = "GET", .query = fields, .check = parse});
    if (!response) return unless_missing(response);
    for (const Unfinished& upload : page->uploads) {
      // Without an id, some stores would take the request for a delete of the object.
      if (upload.id.empty() || !upload.key.starts_with(prefix) || !is_stale(upload.key)) continue;
      Status aborted = unless_missing(transport_.send(
          {.method = "DELETE", .key = upload.key, .query = {{"uploadId", upload.id}}}));
      if (!aborted) return aborted;
    }
    if (!page->next) return {};
    if (!markers.insert(page->next->key + ' ' + page->next->id).second) return repeated_page();
    fields["key-marker"] = page->next->key;
    fields["upload-id-marker"] = page->next->id;
  }
}

}  // namespace quorate::s3
