FROM scratch
ADD debian.tar.gz /
WORKDIR /app
COPY notes.py .
CMD ["python3", "notes.py", "serve"]
